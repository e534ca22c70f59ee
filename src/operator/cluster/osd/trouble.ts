import { namespaceOf, type Pod, type Stored } from "../../../library/kube/index.ts";
import type { OsdMap } from "../../ceph/commands/osd.ts";
import { currentPod } from "../../daemons/daemon-view.ts";
import { appOf } from "../../daemons/labels.ts";
import { labelled, withOsdId } from "../../daemons/lookups.ts";
import { isReady, readySince } from "../../daemons/pod/pods.ts";
import { daemonTrouble, type Seen } from "../../daemons/trouble/daemon-trouble.ts";
import type { SettingFields } from "../../daemons/trouble/setting-fields.ts";
import type { Trouble } from "../../daemons/trouble/trouble.ts";
import { apps, names } from "../for-steps/names.ts";
import { osdType, setPlacementField } from "../pods/daemon-types.ts";
import type { PlacedOsd } from "../storage/placed-osd.ts";
import { explainOsdExit } from "./explain-exit.ts";

/** Milliseconds for an OSD to come up after its container starts. */
const patienceMs = 15_000;

/** The fields of the spec that configure an OSD's Pod. */
export const fieldsOfOsd = ({ own, claims }: PlacedOsd): SettingFields => ({
  resources: own?.field ?? osdType.fields.resources,
  placement: claims ? setPlacementField : osdType.fields.placement,
});

/** Why an OSD is not up and in; undefined if nothing is wrong (yet). */
export function osdTrouble(
  seen: Seen,
  osd: PlacedOsd,
  { osds, flags_set: flags }: OsdMap,
): Trouble | undefined {
  const { id } = osd;
  const trouble = daemonTrouble(seen, names.osd(id), fieldsOfOsd(osd));
  if (trouble !== undefined) return explainOsdExit(trouble);
  const state = withOsdId(osds, id)[0];
  if (state?.up === 1 && state.in === 0)
    return {
      what: "is up but out",
      since: undefined,
      help: flags.includes("noin")
        ? "the flag noin keeps it out: ceph osd unset noin"
        : `to use it, run ceph osd in ${id}`,
    };
  const pod = podOfOsd(seen.pods, id);
  if (pod === undefined || !isReady(pod) || seen.now - readySince(pod) < patienceMs)
    return undefined;
  return {
    what: "runs but is not up",
    // the Pod stays ready when Ceph marks its OSD down, so its times do not say since when
    since: undefined,
    help: flags.includes("noup")
      ? "the flag noup keeps it down: ceph osd unset noup"
      : `check that it can reach the mons: kubectl logs -n ${namespaceOf(pod)} ${pod.metadata.name}`,
  };
}

/** The Pod of an OSD that counts: an evicted one only until it has a successor. */
export function podOfOsd(pods: readonly Stored<Pod>[], id: number): Stored<Pod> | undefined {
  return currentPod(
    labelled(pods, "ceph-osd-id", String(id)).filter((pod) => appOf(pod) === apps.osd),
  );
}
