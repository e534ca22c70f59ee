// Decides whether a cluster serves again after its recovery, and what keeps it from that.

import type { Deployment } from "../../../library/kube/index.ts";
import { filesystemIn } from "../../../operator/ceph/commands/fs.ts";
import type { OsdMapEntry } from "../../../operator/ceph/commands/osd.ts";
import { poolOfMgrs } from "../../../operator/ceph/commands/pool.ts";
import { areAllActive, hasWord } from "../../../operator/ceph/pg-state.ts";
import {
  apps,
  mgrType,
  monType,
  names,
  osdOfDeployment,
  osdTrouble,
} from "../../../operator/cluster/for-recovery.ts";
import { appOf } from "../../../operator/daemons/labels.ts";
import { isReady } from "../../../operator/daemons/pod/pods.ts";
import { daemonTrouble } from "../../../operator/daemons/trouble/daemon-trouble.ts";
import type { SettingFields } from "../../../operator/daemons/trouble/setting-fields.ts";
import type { Troubled } from "../../../operator/daemons/trouble/trouble.ts";
import { mdsType } from "../../../operator/kinds/ceph-filesystem/daemon-type.ts";
import { type Fault, healthFaults } from "../../../operator/reconciler/health/faults.ts";
import { claimsIn } from "../../cluster/deletions.ts";
import { isLeftOut } from "./compare.ts";
import type { CephView, Start } from "./observe-start.ts";
import { type FormerCluster, type OsdObstacle, osdObstacles } from "./osd-obstacles.ts";
import { hostnameLabel } from "./places.ts";

/** A cluster whose mons and identity the command has brought back. */
export interface Restored extends FormerCluster {
  readonly fsid: string;
  readonly namespace: string;
  readonly isUnderRook: boolean;
  /** False if Rook's operator stays stopped. */
  readonly hasOperator: boolean;
  readonly without: readonly string[];
}

/** What does not serve yet. The cluster is recovered when there is no such thing. */
export type Lack =
  | { readonly type: "quorum" | "mgr" }
  | { readonly type: "osd"; readonly id: number }
  /** `fault` is undefined while the PGs may only be peering. */
  | { readonly type: "pgs"; readonly fault: Fault | undefined }
  | { readonly type: "filesystem"; readonly name: string; readonly hasObject: boolean };

/** How far a start has come. */
export interface Progress {
  readonly lacks: readonly Lack[];
  /** What the spec or a Deployment has against an OSD that is lacking. */
  readonly obstacles: readonly OsdObstacle[];
  /** What is wrong with the lacking daemons. Some of that passes by itself. */
  readonly troubles: readonly Troubled[];
}

/**
 * A restored store still shows the daemons that ran before the disaster, for up to 15 minutes. So
 * no map counts alone. The rules:
 *
 * 1. The mons and a mgr answer.
 * 2. Each OSD that is in, or whose disk was found, is up and has a ready Pod. If it is in, it has
 *    reported to the mgr. Those that `--without` names, also by their node or claim, do not count.
 * 3. That mgr shows all PGs as active, except those of its own pool if that has too few hosts. They
 *    are judged only once rules 1 and 2 hold.
 * 4. Each file system, in Ceph or as a CephFilesystem, has an active MDS with a ready Pod for each
 *    of its ranks. Those that `--without` names do not count.
 */
export function judgeStart(start: Start, restored: Restored): Progress {
  const lacks = lacksOf(start, restored);
  const isLacking = ({ osd }: OsdObstacle) =>
    lacks.some((lack) => lack.type === "quorum" || (lack.type === "osd" && lack.id === osd.id));
  return {
    lacks,
    obstacles: osdObstacles(restored, { ...start, isUnderRook: restored.isUnderRook }).filter(
      isLacking,
    ),
    troubles: lacks.flatMap((lack) => troublesOf(lack, start, restored)),
  };
}

function lacksOf(start: Start, restored: Restored): Lack[] {
  const { ceph } = start;
  if (ceph === undefined) return [{ type: "quorum" }];
  const osds = ceph.osdMap.osds
    .filter((osd) => isExpected(osd, start, restored) && !isUp(osd, start, ceph))
    .map(({ osd: id }): Lack => ({ type: "osd", id }));
  const inCeph = ceph.fsMap.filesystems.map(({ mdsmap }) => mdsmap.fs_name);
  const filesystems = [...new Set([...start.filesystems, ...inCeph])]
    .filter((name) => !restored.without.includes(`fs.${name}`) && !serves(name, start, ceph))
    .map(
      (name): Lack => ({ type: "filesystem", name, hasObject: start.filesystems.includes(name) }),
    );
  const mgr: Lack[] = ceph.reported === undefined ? [{ type: "mgr" }] : [];
  const daemons = [...mgr, ...osds];
  return [...(daemons.length > 0 ? daemons : lackOfPgs(ceph)), ...filesystems];
}

/**
 * Ceph gives its own pool three copies, so on a single node that pool may never have served. No
 * volume needs it.
 */
function lacksOnlyMgrPool({ pgs = [], health, osdMap }: CephView): boolean {
  const id = osdMap.pools.find(({ pool_name }) => pool_name === poolOfMgrs)?.pool;
  const unplaced = health.inactive.filter(
    ({ pgid, state }) => pgid.startsWith(`${id}.`) && hasWord(state, "undersized"),
  );
  const inactive = pgs.reduce((sum, each) => sum + (areAllActive([each]) ? 0 : each.count), 0);
  const hasAllOsds = osdMap.osds.every(({ up }) => up === 1);
  return hasAllOsds && unplaced.length > 0 && inactive === unplaced.length;
}

function lackOfPgs(ceph: CephView): Lack[] {
  const { pgs, health } = ceph;
  if (lacksOnlyMgrPool(ceph)) return [];
  if (pgs !== undefined && areAllActive(pgs)) return [];
  return [{ type: "pgs", fault: healthFaults(health).find(({ code }) => code === "inactive") }];
}

const deploymentOfOsd = ({ deployments }: Start, id: number) =>
  deployments.find(({ metadata }) => metadata.name === names.osd(id));

function isExpected(entry: OsdMapEntry, start: Start, restored: Restored): boolean {
  const { osd: id, uuid } = entry;
  const template = deploymentOfOsd(start, id)?.spec?.template.spec;
  const places = [
    template?.nodeSelector?.[hostnameLabel] ?? "",
    ...claimsIn(template).map((claim) => `pvc/${claim}`),
  ];
  if (isLeftOut({ id, uuid }, restored)) return false;
  if (restored.osds.some((osd) => osd.uuid === uuid)) return true;
  return entry.in === 1 && !places.some((place) => restored.without.includes(place));
}

/** Without a mgr, rule 1 fails, and no OSD is to blame for that. */
function isUp(entry: OsdMapEntry, start: Start, { reported }: CephView): boolean {
  const { osd: id, up } = entry;
  // the mgr shows nothing of the reports of an OSD that is out
  const hasReported = entry.in === 0 || (reported?.includes(id) ?? true);
  return up === 1 && hasReported && hasReadyPod(start, apps.osd, String(id));
}

function serves(name: string, start: Start, { fsMap }: CephView): boolean {
  const mdsmap = filesystemIn(fsMap, name)?.mdsmap;
  if (mdsmap === undefined || mdsmap.in.length === 0) return false;
  const active = Object.values(mdsmap.info).filter(
    (mds) =>
      mds.state === "up:active" &&
      mds.laggy_since === undefined &&
      hasReadyPod(start, mdsType.app, mds.name),
  );
  return mdsmap.in.every((rank) => active.some((mds) => mds.rank === rank));
}

function hasReadyPod({ pods }: Start, app: string, id: string): boolean {
  return pods.some(
    (pod) =>
      appOf(pod) === app &&
      pod.metadata.labels?.["ceph_daemon_id"] === id &&
      pod.metadata.deletionTimestamp === undefined &&
      isReady(pod),
  );
}

function troublesOf(lack: Lack, start: Start, restored: Restored): Troubled[] {
  const ofDaemons = (fields: SettingFields, isOne: (deployment: Deployment) => boolean) =>
    start.deployments.filter(isOne).flatMap(({ metadata: { name } }) => {
      const trouble = daemonTrouble(start, name, fields);
      return trouble === undefined ? [] : [{ object: `Deployment ${name}`, trouble }];
    });
  switch (lack.type) {
    case "quorum":
      return ofDaemons(monType.fields, (each) => appOf(each) === apps.mon);
    case "mgr":
      return ofDaemons(mgrType.fields, (each) => appOf(each) === apps.mgr);
    case "osd":
      return troublesOfOsd(lack.id, start, restored);
    case "pgs":
      return [];
    case "filesystem":
      return [
        ...(lack.hasObject ? [] : [missingObject(lack.name)]),
        ...damageOf(lack.name, start),
        ...ofDaemons(
          mdsType.fields,
          (each) =>
            appOf(each) === mdsType.app && each.metadata.labels?.["rook_file_system"] === lack.name,
        ),
      ];
  }
}

function troublesOfOsd(id: number, start: Start, { isUnderRook }: Restored): Troubled[] {
  const object = `osd.${id}`;
  const deployment = deploymentOfOsd(start, id);
  if (deployment === undefined) {
    if (isUnderRook || !hasOperatorFinished(start)) return [];
    const help =
      "check that spec.storage selects its disk; the status message of the CephCluster says what the operator has found";
    return [{ object, trouble: { what: "gets no Deployment", since: undefined, help } }];
  }
  const osd = osdOfDeployment(deployment);
  const map = start.ceph?.osdMap;
  if (osd === undefined || map === undefined) return [];
  const hasFlag = map.flags_set.includes("noup");
  // without that flag, an OSD whose Pod is well may still be reading its maps
  const isStarting = !hasFlag && hasReadyPod(start, apps.osd, String(id));
  const trouble = isStarting ? undefined : osdTrouble(start, osd, map);
  return trouble === undefined ? [] : [{ object, trouble }];
}

/** Whether the operator has seen the end of the pause, and waits for nothing but the user. */
function hasOperatorFinished({ cluster }: Start): boolean {
  const progressing = cluster.status?.conditions?.find(({ type }) => type === "Progressing");
  return progressing?.status === "False" && progressing.reason !== "NotReconciled";
}

function missingObject(name: string): Troubled {
  const help = `create CephFilesystem ${name} as it was, unless you no longer use that file system`;
  const trouble = { what: "has no CephFilesystem, and so gets no MDS", since: undefined, help };
  return { object: `file system ${name}`, trouble };
}

function damageOf(name: string, { ceph }: Start): Troubled[] {
  const damaged = (ceph && filesystemIn(ceph.fsMap, name))?.mdsmap.damaged ?? [];
  if (damaged.length === 0) return [];
  const help = "ceph health detail shows what is lost";
  const trouble = { what: "has a damaged rank", since: undefined, help };
  return [{ object: `file system ${name}`, trouble }];
}
