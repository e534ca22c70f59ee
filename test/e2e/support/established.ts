import { eventually } from "./eventually.ts";
import { kubectl as inTestCluster } from "./kubectl.ts";

const columns = 'NAME:.metadata.name,IS:.status.conditions[?(@.type=="Established")].status';

/**
 * Waits until the API server serves the kinds of all CRDs. `kubectl wait` cannot do that, because it
 * fails at once for a CRD that has no conditions yet.
 */
export async function whenCrdsAreEstablished(
  kubectl: (args: readonly string[]) => Promise<string> = inTestCluster,
): Promise<void> {
  const check = async () => {
    const table = await kubectl(["get", "crd", "--no-headers", `-o=custom-columns=${columns}`]);
    const rows = table.trim().split("\n");
    const waiting = rows.filter((row) => !row.endsWith(" True"));
    if (waiting.length > 0) throw new Error(waiting.join("; "));
  };
  await eventually("all CRDs are established", check, { seconds: 120 });
}
