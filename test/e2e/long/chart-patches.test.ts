// Helm 4 applies on the server side, so its upgrade fails if kubectl has changed a field that the
// chart sets. Each `kubectl patch` of the manual must survive an upgrade, or its page must send
// Helm's users to their values.

import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { parse } from "yaml";
import { commandBlocks } from "../../support/command-blocks.ts";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { chart } from "../support/helm.ts";
import { withHelmBench } from "../support/helm-bench.ts";
import { top } from "../support/test-cluster.ts";

/** The charts' default object of each resource that the pages patch. */
const chartObjects: Readonly<Record<string, string>> = {
  cephcluster: "rook-ceph",
  cephblockpool: "ceph-blockpool",
  cephfilesystem: "ceph-filesystem",
  cephobjectstore: "ceph-objectstore",
  storageclass: "ceph-block",
  "drivers.csi.ceph.io": "rook-ceph.rbd.csi.ceph.com",
  "configmap rook-ceph-operator-config": "",
  "configmap rook-csi-operator-image-set-configmap": "",
};

/** The sections whose patches are not for Helm's users, with the words of the page that say so. */
const valuesInstead: Readonly<Record<string, string>> = {
  "docs/install/drivers.md: Edit the ConfigMap manually": "only if neither Jackdaw's charts",
  "docs/operate/monitoring.md: Install the alerts and dashboards":
    "With Helm, set `monitoring.enabled: true`",
  "docs/operate/nodes.md: Grow from one node to three":
    "with Helm, do not run the `kubectl patch` commands on this page",
  "docs/operate/security.md: Close the operator's metrics": "`serveMetrics: false` in the chart",
  // the chart is uninstalled before this patch
  "docs/operate/uninstall.md: Delete the Ceph cluster": "first remove the cluster chart",
  "docs/operate/upgrade-ceph.md: Start the upgrade": "Set the value `cephImage.tag` instead",
  "docs/reference/settings.md: Settings in a ConfigMap": "such as `logLevel`",
  "docs/troubleshoot/dead-nodes.md: Turn fencing on": "fenceDeadNodes: true",
};

const patchCommand = new RegExp(
  String.raw`\b(?:patch|patch \$\(kubectl .*? get) (?<resource>${Object.keys(chartObjects).join("|")}|\$cluster) [^'"]*?(?:-p|--patch) (?<quote>['"])(?<patch>.*?)\k<quote>`,
  "gs",
);

const documented = globSync("docs/**/*.md", { cwd: top }).flatMap((page) =>
  commandBlocks(page).flatMap(({ section, commands }) =>
    Array.from(
      commands.matchAll(patchCommand),
      ({ groups: { resource = "", patch = "" } = {} }) => ({
        place: `${page}: ${section}`,
        resource: resource.replace("$cluster", "cephcluster"),
        patch,
      }),
    ),
  ),
);

test.each(Object.entries(valuesInstead))(
  "%s has a patch, and says what Helm's users do",
  (place, words) => {
    const [page = ""] = place.split(": ");

    expect(documented.map((each) => each.place)).toContain(place);
    expect(readFileSync(join(top, page), "utf8")).toContain(words);
  },
);

test(
  "Helm 4 upgrades after each other patch, and keeps its fields",
  () =>
    withHelmBench(4, async ({ helm, kubectl }) => {
      await helm(["install", "rook-ceph", chart("rook-ceph"), "--create-namespace"]);
      await whenCrdsAreEstablished(kubectl);
      await helm(["install", "rook-ceph-cluster", chart("rook-ceph-cluster")]);
      const patches = documented.filter(({ place }) => !(place in valuesInstead));
      expect(patches.length).toBeGreaterThan(15);

      const failures: string[] = [];
      for (const { place, resource, patch } of patches) {
        const target = `${resource} ${chartObjects[resource]}`.trim().split(" ");
        const release = resource.startsWith("configmap") ? "rook-ceph" : "rook-ceph-cluster";
        const read = async () => JSON.parse(await kubectl(["get", ...target, "--output=json"]));
        const { metadata, ...content } = await read();
        await kubectl(["patch", ...target, "--type=merge", `--patch=${patch}`]);

        try {
          await helm(["upgrade", release, chart(release), "--reset-then-reuse-values"]);
          expect(await read()).toMatchObject(parse(patch));
        } catch (error) {
          failures.push(`${place}: ${String(error)}`);
        }

        // Some fields cannot be removed, so the object is created again, with Helm as its only owner.
        await kubectl(["delete", ...target]);
        await kubectl(["apply", "--server-side", "--field-manager=helm", "--filename=-"], {
          ...content,
          metadata: { ...metadata, uid: undefined, resourceVersion: undefined },
        });
      }

      expect(failures).toEqual([]);
    }),
  900_000,
);
