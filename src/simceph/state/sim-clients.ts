import { BlockList, isIP } from "node:net";
import type { DaemonView } from "../pods/daemon-view.ts";
import type { Mount, SimClient, SimState } from "./sim-state.ts";

/** How long an OSD keeps the watch of a silent client, and a mon or an MDS its session. */
export const clientTimeouts = { watchMs: 30_000, sessionMs: 300_000 } as const;

/** Whether the OSDs with this epoch refuse a client. */
export function isBlocked(
  { blocklist }: SimState,
  { ip, nonce }: SimClient,
  epoch = Infinity,
): boolean {
  const family = (address: string) => (isIP(address) === 6 ? "ipv6" : "ipv4");
  return [...(blocklist?.values() ?? [])].some((entry) => {
    if (entry.epoch > epoch) return false;
    if (!entry.isRange) return entry.ip === ip && (entry.nonce === 0 || entry.nonce === nonce);
    const range = new BlockList();
    range.addSubnet(entry.ip, entry.nonce, family(entry.ip));
    return range.check(ip, family(ip));
  });
}

/** The client lasts as long as the present boot of its node. */
export function addClient(state: SimState, view: DaemonView, mount: Mount): void {
  const { clients = [] } = state;
  state.clients = [
    ...clients,
    { ...mount, nonce: clients.length + 1, bootID: view.machine?.(mount.node)?.bootID ?? "" },
  ];
}

/** Updates the clients from their nodes, and lets entries of the blocklist expire. */
export function observeClients(state: SimState, view: DaemonView, now: number): void {
  for (const [key, { until }] of state.blocklist ?? [])
    if (until <= now) state.blocklist?.delete(key);
  for (const client of state.clients ?? []) {
    const machine = view.machine?.(client.node);
    if (machine?.isConnected === true && machine.bootID === client.bootID)
      delete client.silentSince;
    else client.silentSince ??= now;
    if (client.silentSince === undefined) delete client.lacksSession;
    else if (!state.quorum.includes(client.mon)) client.lacksSession = true;
    if (isBlocked(state, client)) client.isEvicted = true;
  }
}

/** The clients that are alive, or have been silent for less than this time. */
export function heardWithin({ clients = [] }: SimState, ms: number, now: number): SimClient[] {
  return clients.filter(({ silentSince = now }) => now - silentSince < ms);
}

/** The newest epoch that the OSDs have. */
export function epochOfOsds({ osdEpoch, osdEpochs, pace }: SimState, now: number): number {
  let epoch = osdEpoch;
  while (epoch > 1 && (osdEpochs.get(epoch) ?? 0) > now - (pace?.mapMs ?? 0)) epoch -= 1;
  return epoch;
}
