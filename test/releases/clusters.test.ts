import { releases } from "./releases.ts";
import { testClusters } from "./test-clusters.ts";

// the first and the latest release; clusters-between.test.ts has all others
testClusters([...releases.slice(0, 1), ...releases.slice(-1)]);
