import { clientsOfMsgr1, reconnectMs, setMonAddresses } from "../../../ceph/commands/mon.ts";
import { formatMonHost, monAddressAt, msgr2Port } from "../../../ceph/mon-host.ts";
import { requestedMonPort } from "../../../daemons/msgr2-only.ts";
import { asRemark } from "../../../reconciler/pass/findings.ts";
import { recheck } from "../../../reconciler/pass/outcome.ts";
import type { Act } from "../../for-steps/act.ts";
import type { StepResult } from "../../for-steps/outcome.ts";
import { done, notYet, waiting } from "../../for-steps/outcome.ts";
import type { World } from "../../for-steps/world.ts";
import type { PlannedMons } from "../step.ts";
import { explainProtocols } from "./explain-protocols.ts";

/**
 * Gives the mons' entries in the monmap the ports that the spec requests, one mon at a time: each
 * restarts by itself within a second, and its Deployment follows. While a client still uses the
 * older protocol, the mons keep its port, because the client would lose its storage.
 */
export async function ensureProtocols(
  world: World,
  act: Act,
  mons: PlannedMons | undefined,
): Promise<StepResult<never>> {
  const port = requestedMonPort(world.context.spec);
  const other = mons?.placed.find(
    (mon) => mon.port !== port && !world.unmanaged.has(`mon.${mon.id}`),
  );
  if (mons === undefined || other === undefined) return { outcome: done };
  const { quorum, decision } = mons.plan;
  const isSettled =
    quorum !== undefined &&
    quorum.inQuorum.size === quorum.map.size &&
    decision?.type === "settled";
  if (world.ceph === undefined || !isSettled) return { outcome: notYet };
  // the changed mon leaves the quorum until its Pod has the new ports: one of two mons would take
  // the quorum with it
  if (mons.placed.length === 2)
    return { outcome: done, findings: [asRemark(explainProtocols({ type: "twoMons" }))] };
  if (port === msgr2Port) {
    const clients = await clientsOfMsgr1(act.ceph, [...quorum.inQuorum]);
    if (clients.length > 0)
      return {
        outcome: done,
        findings: [asRemark(explainProtocols({ type: "oldClients", clients }))],
      };
    // once a mon has lost the port, this was checked
    if (quorum.ageMs < reconnectMs && mons.placed.every((mon) => mon.port !== port))
      return {
        outcome: waiting(
          "UpdatingMons",
          explainProtocols({ type: "youngQuorum" }),
          reconnectMs - quorum.ageMs,
        ),
      };
  }
  await setMonAddresses(act.ceph, other.id, formatMonHost([monAddressAt(other.address, port)]));
  return {
    outcome: waiting(
      "UpdatingMons",
      explainProtocols({ type: "newPorts", id: other.id, port }),
      recheck.change,
    ),
  };
}
