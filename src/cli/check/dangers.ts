import {
  cephVersionSupport,
  formatCephVersion,
  parseCephVersion,
} from "../../ceph/ceph-version.ts";
import { faultsOf } from "../../ceph/known-faults.ts";
import { sayHarm, sayUnsupported } from "../../kinds/ceph-cluster/for-commands.ts";
import type { FieldFinding, Operator } from "./finding.ts";
import { similarName } from "./similar-name.ts";
import type { Written } from "./written.ts";

/**
 * The valid values in a CephCluster's spec that hurt. The spec may be partial, and have any types.
 */
export function clusterDangers(spec: Written, operator: Operator): FieldFinding[] {
  const destroys = spec.at("cleanupPolicy", "confirmation").text === "yes-really-destroy-data";
  const field = "spec.cleanupPolicy.confirmation";
  const message = `${field} is set: whatever deletes the CephCluster, such as a pruning by mistake, destroys all data; set it only to remove the cluster`;
  return [
    ...versionFindings(spec.at("cephVersion"), operator),
    ...(destroys ? [warning("danger", field, message)] : []),
  ];
}

/**
 * The maps of a CephCluster that have a key for each component, and all keys that Rook reads in any
 * of them.
 */
const mapsByComponent: readonly string[] = [
  "annotations",
  "labels",
  "placement",
  "priorityClassNames",
  "resources",
];
const components: readonly string[] = [
  "all",
  "mon",
  "mgr",
  "osd",
  "mds",
  "rgw",
  "arbiter",
  "dashboard",
  "monitoring",
  "exporter",
  "cleanup",
  "clusterMetadata",
  "prepareosd",
  "keyrotation",
  "crashcollector",
  "logcollector",
  "cmdreporter",
  "cmd-reporter",
  "mgr-sidecar",
  "rbdmirror",
  "fsmirror",
];

/** The schema accepts any key in these maps, and Rook ignores a wrong one without a word. */
export function misspelledComponents(spec: Written): FieldFinding[] {
  return mapsByComponent.flatMap((map) =>
    Object.keys(spec.at(map).fields).flatMap((key) => {
      const field = `spec.${map}.${key}`;
      const meant = components.includes(key) ? undefined : similarName(key, components);
      return meant === undefined
        ? []
        : [warning("effect", field, `${field} has no effect; write ${meant}`)];
    }),
  );
}

const warning = (type: FieldFinding["type"], field: string, message: string): FieldFinding => ({
  severity: "warning",
  type,
  field,
  message,
});

/**
 * Only warnings, since a tag does not prove what an image contains. Vendors number their images in
 * other ways than Ceph does.
 */
function versionFindings(cephVersion: Written, operator: Operator): FieldFinding[] {
  const field = "spec.cephVersion.image";
  const image = cephVersion.at("image").text;
  const [, major, minor = "2", extra] =
    /(?:^|\/)ceph:v(\d+)(?:\.(\d+)(?:\.(\d+))?)?(?:-\d{8})?(?:@|$)/.exec(image) ?? [];
  const version = parseCephVersion(`${major}.${minor}.${extra ?? 0}`);
  if (version === undefined) return [];
  const support = cephVersionSupport(version);
  const isAllowed =
    support === "ok" || (support !== "tooOld" && cephVersion.at("allowUnsupported").value === true);
  // a tag such as v18 stands for the last version of its release
  const isExact = extra !== undefined;
  const label = isExact ? formatCephVersion(version) : `${major}.${minor}`;
  if (operator === "jackdaw" && !isAllowed && (isExact || support !== "oldPython"))
    return [warning("rule", field, `spec.${sayUnsupported(support, { image, label, version })}`)];
  return (isExact ? faultsOf(version) : []).map((fault) =>
    warning(
      "danger",
      field,
      `${field} is Ceph ${major}.${minor}.${extra}, ${sayHarm(fault)}; use ${fault.instead} or later`,
    ),
  );
}
