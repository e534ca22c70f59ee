// Fails if the folder CSI_IMAGES is incomplete. Standard output is then a shell script that
// completes it.
import { csiImages } from "../support/csi-images.ts";

const missing = csiImages.missing();
if (missing.length > 0) {
  process.stderr.write(
    `${csiImages.folder} lacks images that the tests need. Set CSI_IMAGES to a folder that has them, or save them:\n`,
  );
  process.stdout.write(`mkdir -p '${csiImages.folder}'\n${missing.join("\n")}\n`);
  process.exitCode = 1;
}
