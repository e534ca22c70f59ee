import { isDeepStrictEqual } from "node:util";
import { systemUserOf } from "../../api/ceph-object-realm/ceph-object-realm.ts";
import { CephObjectZone } from "../../api/ceph-object-zone/ceph-object-zone.ts";
import { CephObjectZoneGroup } from "../../api/ceph-object-zone-group/ceph-object-zone-group.ts";
import {
  findUser,
  type RgwSite,
  type RgwZone,
  radosgwAdmin,
  setZoneGroup,
} from "../../ceph/commands/rgw.ts";
import { keyOptions } from "../../ceph/commands/rgw-multisite.ts";
import { failureOf } from "../../ceph/or-undefined.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import {
  blocked,
  done,
  notYet,
  recheck,
  type StepOutcome,
  waiting,
} from "../../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import type { StepResult, Steps } from "../../reconciler/pass/steps.ts";
import { explainMultisite } from "../../rgw/explain-multisite.ts";
import { earlierMaster, findSite, isNameOfStore } from "../../rgw/joined-site.ts";
import { ensurePlacements } from "../../rgw/period.ts";
import { checkCommit, checkPromotion } from "../../rgw/promotion.ts";
import { readRealmKeys } from "../../rgw/realm-keys.ts";
import { ensureZonePools } from "../../rgw/zone-pools.ts";
import {
  isCommitted,
  isSettled,
  leadsRealm,
  nameConflict,
  succeedsDeletedMaster,
  withEndpoints,
} from "./decide.ts";
import { explainZone } from "./explain.ts";
import { observeMaster, observeZone, wantedEndpoints, type ZoneView } from "./observe.ts";
import { catchUp, committing, type Place } from "./period.ts";
import type { ZoneReason } from "./reasons.ts";

type World = ChildWorld<CephObjectZone>;
type Result<T> = StepResult<T, ZoneReason>;

/** A zone that exists, and is a member of its zonegroup. */
type Member = ZoneView & { readonly zone: RgwZone };

/**
 * Runs all steps in order: the site, the pools, the zone, the period with the zone's endpoints, and
 * the system user.
 */
export async function reconcileZone(
  world: World,
  act: Act,
  { run }: Steps<ZoneReason>,
): Promise<object> {
  const { found: start } = await run("site", () => findPlace(world, act));
  if (start === undefined) return {};
  const { place, view, endpoints } = start;
  if ((await run("pools", () => ensureZonePools(world, act))).found !== true) return {};
  const { found: current } = await run("master zone", () =>
    currentView(world, act, place, { view, endpoints }),
  );
  if (current === undefined) return {};
  const { found: member } = await run("zone", () => ensureZone(world, act, place.site, current));
  if (member === undefined) return {};
  const { found: isJoined } = await run("period", () =>
    ensurePeriod(world, act, place.site, { member, endpoints }),
  );
  if (isJoined === true && leadsRealm(member.group, member.zone.id))
    await run("system user", () => ensureSystemUser(act, place.site, member.zone));
  return {};
}

/**
 * Finds the zone's site and what Ceph has of it, unless its name is taken: then its pools are those
 * of another zone.
 */
async function findPlace(
  world: World,
  act: Act,
): Promise<Result<{ place: Place; view: ZoneView; endpoints: readonly string[] }>> {
  const { object, namespace, name } = world;
  const place = await findSite(act.kube, object);
  if ("missing" in place) return { outcome: waiting("SiteMissing", place.missing) };
  const { site } = place;
  const { outcome, found: view } = await viewOf(act, site);
  // a zone that exists keeps its name, and the store is refused
  const isContested = view?.zone === undefined && (site.realm !== name || site.zonegroup !== name);
  if (isContested && (await isNameOfStore(act.kube, namespace, name)))
    return { outcome: blocked("NameTaken", explainZone(site, { type: "ofStore" })) };
  if (view === undefined) return { outcome };
  const cached = await wantedEndpoints(act.kube, object, site);
  // each commit pauses all RGWs of the realm, so none is made for an outdated cache
  const endpoints = isSettled(view, cached)
    ? cached
    : await wantedEndpoints(act.live, object, site);
  return { outcome: done, found: { place, view, endpoints } };
}

async function viewOf({ ceph }: Act, site: RgwSite): Promise<Result<ZoneView>> {
  const view = await observeZone(ceph, site);
  if (view === undefined)
    return {
      outcome: waiting(
        "SiteMissing",
        explainMultisite({
          type: "notInCeph",
          kind: CephObjectZoneGroup.kind,
          name: site.zonegroup,
        }),
      ),
    };
  const conflict = nameConflict(site.zone, view);
  return conflict === undefined
    ? { outcome: done, found: view }
    : { outcome: blocked("NameTaken", explainZone(site, conflict), recheck.refusal) };
}

/** Finds the view on which changes can build. A zone without changes does not need its master. */
async function currentView(
  { namespace }: World,
  act: Act,
  place: Place,
  { view, endpoints }: { readonly view: ZoneView; readonly endpoints: readonly string[] },
): Promise<Result<ZoneView>> {
  const { site } = place;
  const promotion = checkPromotion(view.period, [view.group]);
  if (promotion.state !== "done") return { outcome: promotion };
  if (isSettled(view, endpoints)) return { outcome: done, found: view };
  // passes over two new zones may run at once, and the later one would replace the master
  const rivals =
    view.group.zones.length === 0 && view.zone === undefined
      ? await act.live.list(CephObjectZone, { namespace })
      : [];
  const older = earlierMaster(
    site.zone,
    rivals.filter(({ spec }) => spec.zoneGroup === site.zonegroup),
  );
  if (older !== undefined)
    return { outcome: waiting("SiteMissing", explainZone(site, { type: "olderZone", older })) };
  const master = await observeMaster(act.ceph, site.realm, view);
  if (master === undefined && !view.group.is_master)
    return { outcome: waiting("SiteMissing", explainZone(site, { type: "noMaster" })) };
  const pulled = master?.isLocal === false ? await catchUp(act, place, master, view) : done;
  return pulled.state === "done" ? viewOf(act, site) : { outcome: pulled };
}

/**
 * Creates the zone with the realm's keys, in its zonegroup. The first zone becomes the master; the
 * operator never changes that.
 */
async function ensureZone(
  { namespace }: World,
  act: Act,
  site: RgwSite,
  view: ZoneView,
): Promise<Result<Member>> {
  const { zone, group } = view;
  const { outcome, found: keys } = await readRealmKeys(act.kube, namespace, site.realm);
  const master = group.zones.length === 0;
  if (zone === undefined || zone.system_key.access_key === "") {
    if (keys === undefined) return { outcome };
    await radosgwAdmin(act.ceph, zone === undefined ? "zone create" : "zone modify", site, {
      master,
      ...keyOptions(keys),
    });
  } else if (group.zones.some(({ id }) => id === zone.id)) {
    const remarks =
      keys === undefined || isDeepStrictEqual(keys, zone.system_key)
        ? []
        : [explainZone(site, { type: "otherKeys" })];
    return { outcome: done, found: { ...view, zone }, findings: remarks.map(asRemark) };
    // a pull has replaced the zonegroup before the zone was committed
  } else await radosgwAdmin(act.ceph, "zonegroup add", site, { master });
  const now = await observeZone(act.ceph, site);
  return now?.zone === undefined
    ? { outcome: notYet }
    : { outcome: done, found: { ...now, zone: now.zone } };
}

/**
 * Sets the zone's placements and endpoints, and commits them. Finds `true` once the period has
 * them.
 */
async function ensurePeriod(
  { object }: World,
  { ceph }: Act,
  site: RgwSite,
  { member, endpoints }: { readonly member: Member; readonly endpoints: readonly string[] },
): Promise<Result<true>> {
  const { zone, period } = member;
  const { group: placed, remarks } = await ensurePlacements(
    ceph,
    site,
    member,
    object.spec.sharedPools,
  );
  const group = withEndpoints(placed, zone.id, endpoints);
  // `zone modify` cannot remove the last endpoint
  if (!isDeepStrictEqual(group, placed)) await setZoneGroup(ceph, site, group);
  if (isCommitted(period, group, zone.id))
    return { outcome: done, found: true, findings: remarks.map(asRemark) };
  const master = await observeMaster(ceph, site.realm, { ...member, group });
  if (master === undefined)
    return { outcome: waiting("SiteMissing", explainZone(site, { type: "noMaster" })) };
  const allowed = await checkCommit(ceph, period);
  if (allowed.state !== "done") return { outcome: allowed, findings: remarks.map(asRemark) };
  const options = {
    commit: true,
    "yes-i-really-mean-it": succeedsDeletedMaster(period, group, zone.id),
  };
  const outcome = await committing(site, master, () =>
    radosgwAdmin(ceph, "period update", master.isLocal ? master.site : site, options),
  );
  return { outcome, found: outcome.state === "done" || undefined, findings: remarks.map(asRemark) };
}

/**
 * Creates the user with the master zone's keys. Other zones get it through the sync of metadata.
 */
async function ensureSystemUser(
  { ceph }: Act,
  site: RgwSite,
  { system_key: keys }: RgwZone,
): Promise<StepOutcome<never>> {
  const uid = systemUserOf(site.realm);
  const user = await findUser(ceph, site, uid);
  if (user?.keys.some(({ access_key }) => access_key === keys.access_key) === true) return done;
  // a realm that was made by hand has a system user of another name
  const lookUp = radosgwAdmin(ceph, "user info", site, { "access-key": keys.access_key });
  if ((await failureOf(lookUp, "EINVAL", "ENOENT")) === undefined) return done;
  if (user === undefined)
    await radosgwAdmin(ceph, "user create", site, {
      uid,
      "display-name": `${site.realm}.user`,
      system: true,
      ...keyOptions(keys),
    });
  else await radosgwAdmin(ceph, "key create", site, { uid, "key-type": "s3", ...keyOptions(keys) });
  return done;
}
