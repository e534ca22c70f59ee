import { releases } from "./releases.ts";
import { testClusters } from "./test-clusters.ts";

testClusters(releases.slice(1, -1));
