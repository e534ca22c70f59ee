import { Deployment } from "../../src/library/kube/index.ts";
import { keyOf } from "./store-objects.ts";
import type { TestWorld } from "./test-world.ts";

/** Replaces a daemon's command and removes its probes, as a user does for a repair. */
export async function putToSleep({ kube }: Pick<TestWorld, "kube">, name: string): Promise<void> {
  const found = await kube.get(Deployment, keyOf(name));
  const containers = (found?.spec?.template.spec?.containers ?? []).map(
    ({ args: _args, livenessProbe: _liveness, startupProbe: _startup, ...container }) => ({
      ...container,
      command: ["sleep", "infinity"],
    }),
  );
  await kube
    .writesAs("kubectl-patch")
    .mergePatch(Deployment, keyOf(name), { spec: { template: { spec: { containers } } } });
}
