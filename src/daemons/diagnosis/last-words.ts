import { errorLines } from "./error-lines.ts";

/** Errors of Ceph and the system with a known remedy. The operator's own scripts answer codes instead: see `explainExit`. */
const remedies: readonly (readonly [words: RegExp, help: string])[] = [
  [/aio-max-nr|io_setup.*(EAGAIN|\(11\))/i, "raise fs.aio-max-nr on the node, for example: sysctl -w fs.aio-max-nr=1048576"],
  [/read-only file ?system/i, "make it writable; the kernel remounts a failing disk read-only and logs the reason"],
  [
    /cannot (create|change)[^;]*: permission denied/i,
    "its node denies access to that directory, probably because of SELinux: set ROOK_HOSTPATH_REQUIRES_PRIVILEGED to true in the operator's Deployment",
  ],
  [/no space left on device/i, "free up disk space on the node"],
  [
    /unable to find any \S+ address in networks \S+ interfaces '\w/i,
    "check that Multus runs, and that network.selectors names a network that assigns addresses",
  ],
  [/unable to find any \S+ address in networks/i, "give the node such an address, or correct network.addressRanges"],
  [
    /CPU does not support x86-64-v\d/i,
    "this image needs a newer CPU: give a virtual machine its host's type of CPU, or replace the node, or revert the image",
  ],
  [
    /failed to load rbd kernel module|modprobe.*(error|failed|not found)|(error|failed).*modprobe/i,
    "load the modules rbd and ceph on the node itself, also at each boot",
  ],
  [
    /failed to read label for .*No such file|no disk found with OSD ID/,
    "check that its node has the disk, and that its logical volume is active",
  ],
  [/cannot allocate memory|std::bad_alloc/i, "give it more memory"],
  [/\b(parse|read|reading)\b.*(ceph\.conf|config)|ceph\.conf.*(parse|error)/i, "correct ConfigMap rook-config-override"],
];

/** Words of a line that reports an error. */
const telling = /\b(\w*error|failed|failure|cannot|could not|unable|refus\w+|denied|invalid|fatal|panic|ceph_abort_msg|corruption)\b/i;

/** Lines that only follow or accompany the actual error. */
const vague = /osd init failed|OSD:init: unable to mount|failed to initialize|commit suicide|log_to_monitors/;

/** The most informative line of a container's termination message or of the end of its log; undefined if no line reports an error. */
export function lastWords(message: string | undefined): string | undefined {
  const lines = errorLines(message ?? "");
  for (const [words] of remedies) {
    const known = lines.findLast((line) => words.test(line));
    if (known !== undefined) return known;
  }
  const exact = lines.filter((line) => !vague.test(line));
  const found = exact.length > 0 ? exact : lines;
  return found.findLast((line) => telling.test(line)) ?? found.at(-1);
}

/** The remedy for a container's last words; undefined for an unknown error. */
export function remedyFor(words: string | undefined): string | undefined {
  return words === undefined ? undefined : remedies.find(([known]) => known.test(words))?.[1];
}
