/** What the tags of a series, such as `v20` and `v20.2`, point to in the simulated registry. */
const newest: Readonly<Record<string, string>> = {
  "18": "18.2.7",
  "19": "19.2.3",
  "20": "20.2.4",
  "21": "21.2.0",
};

/** The version of Ceph in an image, by its tag; undefined if the tag does not say it. */
export function versionOfImage(image = ""): string | undefined {
  return (
    /:v?(\d+\.\d+\.\d+)/.exec(image)?.[1] ?? newest[/:v(\d+)(?:\.2)?(?:@|$)/.exec(image)?.[1] ?? ""]
  );
}
