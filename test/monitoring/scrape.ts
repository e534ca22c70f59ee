import { readFileSync } from "node:fs";

/** A sample of a scrape, such as `ceph_osd_up{ceph_daemon="osd.0"} 1`. */
export interface Sample {
  readonly series: string;
  readonly metric: string;
  readonly labels: readonly string[];
  readonly value: string;
}

/** The samples of a scrape, in the text format of Prometheus. */
export function samplesOf(text: string): Sample[] {
  return [...text.matchAll(/^((\w+)(?:\{(.*)\})?) (\S+)$/gm)].map(
    ([, series = "", metric = "", labels = "", value = ""]) => ({
      series,
      metric,
      labels: labelsIn(labels),
      value,
    }),
  );
}

/** The names of the labels in `name="a",type="b"`. */
export function labelsIn(text: string): string[] {
  return [...text.matchAll(/(\w+)="(?:[^"\\]|\\.)*"/g)].map(([, name = ""]) => name);
}

/** A recorded scrape in test/ceph-facts. */
export function recordedScrape(name: string): string {
  return readFileSync(new URL(`../ceph-facts/${name}.txt`, import.meta.url), "utf8");
}
