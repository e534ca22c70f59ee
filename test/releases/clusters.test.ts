import { describe, expect, test } from "@jest/globals";
import { type ClusterName, clusterNodes } from "../crash/releases/recorded-cluster.ts";
import { runPlan } from "../crash/run-plan.ts";
import { updateFrom } from "../crash/workloads/releases.ts";
import { releases } from "./releases.ts";

describe.each(releases)("a cluster of release $commit", (release) => {
  test.each(Object.keys(clusterNodes) as ClusterName[])(
    "%s: becomes Ready with the same identity, and no daemon restarts more than it must",
    async (name) => {
      const { problems } = await runPlan(updateFrom(release, name), { type: "none" });

      expect(problems).toEqual([]);
    },
  );
});
