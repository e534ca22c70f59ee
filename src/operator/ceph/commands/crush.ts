import type { Ceph, CephCommandOptions } from "../ceph.ts";

/** `osd crush dump`, only the fields in use. */
export interface CrushMap {
  /** OSDs; `class` is absent for one without a device class. */
  readonly devices: readonly {
    readonly id: number;
    readonly name: string;
    readonly class?: string;
  }[];
  /** Bucket types; the first one is the OSD itself (`osd`, 0). */
  readonly types: readonly { readonly type_id: number; readonly name: string }[];
  /** Includes shadow buckets for the device classes: `default~hdd`. */
  readonly buckets: readonly CrushBucket[];
  readonly rules: readonly CrushRule[];
}

export interface CrushBucket {
  /** Negative. */
  readonly id: number;
  readonly name: string;
  readonly type_id: number;
  readonly type_name: string;
  /** Negative for buckets, 0 or more for OSDs. */
  readonly items: readonly { readonly id: number }[];
}

export interface CrushRule {
  readonly rule_id: number;
  readonly rule_name: string;
  /** 1: replicated, 3: erasure coded. */
  readonly type: number;
  readonly steps: readonly CrushStep[];
}

/** `take` has item_name; the `choose` steps have num and type. */
export interface CrushStep {
  readonly op: string;
  readonly item?: number;
  readonly item_name?: string;
  readonly num?: number;
  readonly type?: string;
}

export function crushDump(ceph: Ceph, options?: CephCommandOptions): Promise<CrushMap> {
  return ceph.command({ prefix: "osd crush dump" }, options);
}

/** Parameters of a rule for replicated pools. */
export interface ReplicatedRule {
  readonly name: string;
  readonly root: string;
  /** The failure domain: the bucket type over which replicas are spread. */
  readonly failureDomain: string;
  readonly deviceClass?: string;
  /** Absent: one replica in each failure domain. */
  readonly within?: SubDomains;
  /** The first replica goes to this class instead; not together with `within`. */
  readonly firstClass?: string;
}

/** The second step of a rule that puts several replicas into each failure domain. */
export interface SubDomains {
  /** Replicas in each failure domain; 2 or more. */
  readonly copies: number;
  /** The bucket type over which they are spread. */
  readonly type: string;
}

/**
 * Creates a rule. An existing rule of this name is not changed, even if it differs. `ENOENT` if the
 * root does not exist, `EINVAL` if the type or class does not exist.
 */
export async function createReplicatedRule(ceph: Ceph, rule: ReplicatedRule): Promise<void> {
  const { name, root, failureDomain, deviceClass, within, firstClass } = rule;
  const type = {
    type: failureDomain,
    ...(deviceClass === undefined ? {} : { class: deviceClass }),
  };
  if (within === undefined && firstClass === undefined) {
    await ceph.command({ prefix: "osd crush rule create-replicated", name, root, ...type });
    return;
  }
  const secondStep =
    within === undefined
      ? { first_class: firstClass ?? "" }
      : { copies: within.copies, sub_type: within.type };
  await ceph.command(
    { prefix: "crush rule create-two-step", name, root, ...type, ...secondStep },
    { target: "client" },
  );
}

/** Removes a rule; succeeds if it does not exist. `EBUSY` if a pool uses it. */
export async function removeRule(ceph: Ceph, name: string): Promise<void> {
  await ceph.command({ prefix: "osd crush rule rm", name });
}

/** All rules; a shorter answer than the whole map. */
export function crushRules(ceph: Ceph, options?: CephCommandOptions): Promise<CrushRule[]> {
  return ceph.command({ prefix: "osd crush rule dump" }, options);
}

/** The highest number that Ceph reads as the id of an OSD. */
const highestOsdId = 0xffff;

/**
 * Whether `osd set-group` reads this name as one OSD or as all. It does so before it looks for a
 * bucket, so a rack named `01` cannot get a flag.
 */
export function meansOsds(name: string): boolean {
  if (["any", "all", "*"].includes(name)) return true;
  const digits = /^(?:osd\.)?(\d+)$/.exec(name)?.[1];
  return digits !== undefined && Number(digits) <= highestOsdId;
}

/**
 * Sets a flag, such as `noout`, on buckets of the CRUSH map or on single OSDs, such as `osd.1`.
 * `EINVAL` if a bucket does not exist. A caller checks its name with `meansOsds` first.
 */
export async function setGroupFlag(
  ceph: Ceph,
  who: readonly string[],
  flag: string,
  options?: CephCommandOptions,
): Promise<void> {
  await ceph.command({ prefix: "osd set-group", flags: flag, who }, options);
}

/** Clears the flag; succeeds if it is not set. */
export async function unsetGroupFlag(
  ceph: Ceph,
  who: readonly string[],
  flag: string,
  options?: CephCommandOptions,
): Promise<void> {
  await ceph.command({ prefix: "osd unset-group", flags: flag, who }, options);
}

/** `osd crush class ls`: the device classes of the OSDs. */
export function crushClasses(ceph: Ceph): Promise<readonly string[]> {
  return ceph.command<string[]>({ prefix: "osd crush class ls" });
}

/**
 * Removes a bucket that contains nothing, such as a host without OSDs. `ENOTEMPTY` if it contains
 * something.
 */
export async function removeBucket(ceph: Ceph, name: string): Promise<void> {
  await ceph.command({ prefix: "osd crush rm", name });
}

/**
 * Moves a bucket with all below it to a location such as `["root=default", "zone=b"]`, whose
 * missing buckets Ceph creates.
 */
export async function moveBucket(
  ceph: Ceph,
  name: string,
  location: readonly string[],
): Promise<void> {
  await ceph.command({ prefix: "osd crush move", name, args: location });
}

/** Changes an OSD's share of the data. Ceph moves data accordingly. */
export async function reweightOsd(ceph: Ceph, osd: number, weight: number): Promise<void> {
  // Ceph rejects an integer, which JSON cannot write as a float; it stores weights in steps of
  // 2^-16
  const float = Number.isInteger(weight) ? weight + 2 ** -20 : weight;
  await ceph.command({ prefix: "osd crush reweight", name: `osd.${osd}`, weight: float });
}

/** Removes an OSD's device class. Pools that use the class then no longer use the OSD. */
export async function removeDeviceClass(ceph: Ceph, osd: number): Promise<void> {
  await ceph.command({ prefix: "osd crush rm-device-class", ids: [`osd.${osd}`] });
}

/** Sets the device class of an OSD. `EBUSY` if it has another one. */
export async function setDeviceClass(ceph: Ceph, osd: number, deviceClass: string): Promise<void> {
  await ceph.command({
    prefix: "osd crush set-device-class",
    class: deviceClass,
    ids: [`osd.${osd}`],
  });
}
