import { type CephFilesystem, nameOf, names } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { type ConfigSetting, configDump, configSet, settingOwner } from "../../ceph/commands/config.ts";
import { sameValue } from "../../ceph/config-value.ts";
import { rejectionTrouble } from "../../daemons/diagnosis/rejection-trouble.ts";
import type { Troubled } from "../../daemons/diagnosis/trouble.ts";
import { ensureDaemonKey } from "../../daemons/ensure-daemon-key.ts";
import { keyTypeOf } from "../../daemons/key-type.ts";
import { ownedBy } from "../../daemons/pod/metadata.ts";
import { rejectionOf } from "../../kube/client/rejection-of.ts";
import { parseQuantity } from "../../kube/objects/quantity.ts";
import type { Act } from "../../reconcile/pass.ts";
import { mdsType } from "./daemon-type.ts";
import type { MdsImages } from "./mds-image.ts";
import { contextFor, type World } from "./observe.ts";

/**
 * Creates the MDSs' keys in Ceph and their Secrets, and their settings in Ceph's configuration. Returns a sentence for each setting in Ceph
 * that is not in the spec, and the Secrets that the API server rejects.
 */
export async function mdsKeys(
  world: World,
  act: Act,
  mdss: readonly string[],
  plan: MdsImages["plan"],
): Promise<{ readonly remarks: readonly string[]; readonly rejected: readonly Troubled[] }> {
  const { now } = world;
  const { ceph } = act;
  const current = await configDump(ceph);
  const context = contextFor(world);
  const keyType = keyTypeOf({ context, versions: plan });
  const rejected: Troubled[] = [];
  await Promise.all(
    mdss.map(async (mds) => {
      const secret = ownedBy(context, names.keyring(mds));
      const why = await rejectionOf(() => ensureDaemonKey(act, { type: mdsType, id: mds, secret, keyType, now }));
      if (why !== undefined) rejected.push({ object: `Secret ${secret.name ?? ""}`, trouble: rejectionTrouble(why) });
      await settings(world, act, mds, current);
    }),
  );
  return { remarks: mdss.flatMap((mds) => leftSettings(world, mds, current)), rejected };
}

/** Settings in Ceph that the spec does not contain; a user may have set them by hand. */
function leftSettings({ cluster, object }: World, mds: string, current: readonly ConfigSetting[]): string[] {
  const section = `mds.${mds}`;
  const asked = { ...cluster.spec.cephConfig?.[section], ...mdsSettings(object) };
  return current
    .filter((each) => settingOwner(each) === section && mdsSettingNames.includes(each.name) && asked[each.name] === undefined)
    .map(
      ({ name, value }) =>
        `${section} has ${name} ${value} in Ceph, but metadataServer.resources does not require it; to clear it, run ceph config rm ${section} ${name}`,
    );
}

/** Sets the MDS's options in Ceph's configuration, except those that the CephCluster's cephConfig sets. */
async function settings({ cluster, object }: World, { ceph }: Act, mds: string, current: readonly ConfigSetting[]): Promise<void> {
  const section = `mds.${mds}`;
  const said = cluster.spec.cephConfig?.[section] ?? {};
  for (const [name, value] of Object.entries(mdsSettings(object))) {
    const isSo = current.some((each) => settingOwner(each) === section && each.name === name && sameValue(each.value, value));
    if (!isSo && said[name] === undefined) await configSet(ceph, section, name, value);
  }
}

/** All options that `mdsSettings` may set. */
export const mdsSettingNames: readonly string[] = ["mds_join_fs", "mds_cache_memory_limit"];

/** The options of each MDS: its preferred file system, and the memory limit of its cache. */
export function mdsSettings(filesystem: CephFilesystem): Record<string, string> {
  const { resources, cacheMemoryLimitFactor, cacheMemoryRequestFactor } = filesystem.spec.metadataServer;
  const limit = bytesOf(resources?.limits?.["memory"]);
  const request = bytesOf(resources?.requests?.["memory"]);
  const cache = limit > 0 ? limit * (cacheMemoryLimitFactor ?? 0.5) : request * (cacheMemoryRequestFactor ?? 0.8);
  return { mds_join_fs: nameOf(filesystem), ...(cache > 0 ? { mds_cache_memory_limit: String(Math.floor(cache)) } : {}) };
}

function bytesOf(quantity: string | number | undefined): number {
  return quantity === undefined ? 0 : (parseQuantity(String(quantity)) ?? 0);
}
