import { Deployment, Pod } from "../../../library/kube/index.ts";
import { CephCOSIDriver, strategyOf } from "../../api/ceph-cosi-driver/ceph-cosi-driver.ts";
import { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { listIfInstalled } from "../../api/if-installed.ts";
import { isSettled } from "../../daemons/pod/pods.ts";
import { deploymentTrouble } from "../../daemons/trouble/daemon-trouble.ts";
import { olderOf } from "../../reconciler/older-of.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { blocked, done, type StepOutcome, waiting } from "../../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import type { Steps } from "../../reconciler/pass/steps.ts";
import { driverDeployment, driverLabels, isOfDriver } from "./build.ts";
import { explainDriver } from "./explain.ts";
import type { CosiDriverReason } from "./reasons.ts";

type World = ChildWorld<CephCOSIDriver>;

/** Starts the driver if its strategy asks for it and no older object runs one; else stops it. */
export async function reconcileDriver(
  world: World,
  act: Act,
  { run, report }: Steps<CosiDriverReason>,
): Promise<object> {
  const { object } = world;
  const strategy = strategyOf(object);
  const isWanted =
    strategy === "Always" ||
    (strategy === "Auto" && (await listIfInstalled(act.kube, CephObjectStore)).length > 0);
  const rivals = (await listIfInstalled(act.kube, CephCOSIDriver)).filter(
    (each) => strategyOf(each) !== "Never",
  );
  const older = olderOf(object, rivals, () => "driver");
  if (!isWanted)
    report({ outcome: done, findings: [asRemark(explainDriver({ type: "off", strategy }))] });
  else if (older !== undefined)
    report(blocked("DriverTaken", explainDriver({ type: "taken", by: older.metadata })));
  await run("driver", () =>
    isWanted && older === undefined ? startDriver(world, act) : stopDriver(world, act),
  );
  return {};
}

async function startDriver(
  world: World,
  { apply, kube }: Act,
): Promise<StepOutcome<"DriverStarting">> {
  const { namespace, name, now } = world;
  const deployment = await apply(Deployment, driverDeployment(world));
  if (isSettled(deployment, false)) return done;
  const pods = await kube.list(Pod, { namespace, labels: driverLabels(namespace, name) });
  const trouble = deploymentTrouble(deployment, pods, {
    now,
    fields: { resources: "resources", placement: "placement" },
  });
  return waiting("DriverStarting", explainDriver({ type: "starting", name, trouble }));
}

/** Deletes the driver's Deployment. One that Rook created has no owner, so Kubernetes would not. */
export async function stopDriver(
  { namespace, name, deployments }: World,
  { kube }: Act,
): Promise<StepOutcome<never>> {
  const uid = deployments.find((each) => each.metadata.name === name && isOfDriver(each))?.metadata
    .uid;
  if (uid !== undefined) await kube.delete(Deployment, { namespace, name }, { uid });
  return done;
}
