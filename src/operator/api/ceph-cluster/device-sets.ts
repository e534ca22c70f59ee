import {
  isDnsSubdomain,
  isLabelValue,
  type PersistentVolumeClaimSpec,
  parseQuantity,
  type ResourceRequirements,
} from "../../../library/kube/index.ts";
import type { SpecProblem } from "../shared/spec-problem.ts";
import type { CephClusterSpec } from "./ceph-cluster.ts";
import {
  type OsdConfig,
  type OsdWeighting,
  weightingOf,
  weightingProblems,
} from "./osd-settings.ts";
import type { Placement } from "./placement.ts";

/** What the volumes of an OSD contain. Only `data` is required. */
export const claimRoles = ["data", "metadata", "wal"] as const;

export type ClaimRole = (typeof claimRoles)[number];

/** A template of a device set. */
export interface ClaimTemplate {
  readonly role: ClaimRole;
  /** Part of the names of its claims. */
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly spec: PersistentVolumeClaimSpec;
}

/** An entry of `storageClassDeviceSets`, with all defaults filled in. */
export interface DeviceSet extends OsdWeighting {
  readonly name: string;
  /** 0 while the spec's storage is invalid. */
  readonly count: number;
  readonly isEncrypted: boolean;
  readonly isPortable: boolean;
  readonly tuning: "slow" | "fast" | undefined;
  readonly placement: Placement | undefined;
  readonly preparePlacement: Placement | undefined;
  readonly resources: ResourceRequirements | undefined;
  readonly schedulerName: string;
  /** Empty if Ceph chooses. */
  readonly deviceClass: string;
  readonly templates: readonly ClaimTemplate[];
}

type GivenSet = NonNullable<
  NonNullable<CephClusterSpec["storage"]>["storageClassDeviceSets"]
>[number];

interface GivenTemplate {
  readonly metadata?: {
    name?: string;
    labels?: Record<string, string>;
    annotations?: Record<string, string>;
  } | null;
  readonly spec?: PersistentVolumeClaimSpec | null;
}

const givenTemplates = (set: GivenSet) => set.volumeClaimTemplates as readonly GivenTemplate[];

/** A single template is for the data, whatever its name. */
function roleOf(set: GivenSet, { metadata }: GivenTemplate): ClaimRole | undefined {
  return set.volumeClaimTemplates.length === 1
    ? "data"
    : claimRoles.find((role) => role === (metadata?.name || "data"));
}

function templatesOf(set: GivenSet): ClaimTemplate[] {
  return givenTemplates(set).flatMap((template) => {
    const role = roleOf(set, template);
    const { name, labels, annotations } = template.metadata ?? {};
    const spec = { accessModes: ["ReadWriteOnce"], volumeMode: "Block", ...template.spec };
    return role
      ? [
          {
            role,
            name: (name || "data").replaceAll(" ", "-"),
            labels: labels ?? {},
            annotations: annotations ?? {},
            spec,
          },
        ]
      : [];
  });
}

/** The annotations of the data's template, under the names of `config`. */
const annotated = {
  deviceClass: "crushDeviceClass",
  initialWeight: "crushInitialWeight",
  primaryAffinity: "crushPrimaryAffinity",
} as const;

function configOf(templates: readonly ClaimTemplate[]): OsdConfig {
  const { annotations = {} } = templates.find(({ role }) => role === "data") ?? {};
  return Object.fromEntries(
    Object.entries(annotated).map(([name, annotation]) => [name, annotations[annotation] ?? ""]),
  );
}

export function deviceSetOf(set: GivenSet): DeviceSet {
  const templates = templatesOf(set);
  const config = configOf(templates);
  const hasResources = Object.values(set.resources ?? {}).some(
    (amounts: object) => Object.keys(amounts).length > 0,
  );
  return {
    name: set.name,
    count: set.count,
    isEncrypted: set.encrypted ?? false,
    isPortable: set.portable ?? false,
    tuning: set.tuneDeviceClass ? "slow" : set.tuneFastDeviceClass ? "fast" : undefined,
    placement: set.placement ?? undefined,
    preparePlacement: set.preparePlacement ?? set.placement ?? undefined,
    resources: (hasResources && set.resources) || undefined,
    schedulerName: set.schedulerName ?? "",
    deviceClass: config?.["deviceClass"] || set.config?.["deviceClass"] || "",
    ...weightingOf([config, set.config]),
    templates,
  };
}

/** The label by which Rook finds a claim. Its name starts with it. */
export const claimIdOf = (set: string, template: string, index: number) =>
  `${set.replaceAll(".", "-")}-${template}-${index}`;

/** The most OSDs in a set. A mistyped count would create volumes that cost money. */
const mostInSet = 5000;

/** The names of claims are values of labels, and end with five more characters. */
const longestId = 63 - 5;

/**
 * The problems that keep the operator from creating a set's OSDs, and the settings that it
 * `ignores`.
 */
export function deviceSetProblems(sets: readonly GivenSet[]): {
  stops: SpecProblem[];
  ignores: SpecProblem[];
} {
  const pathOf = (index: number) => `storage.storageClassDeviceSets[${index}]`;
  const names = sets.map(({ name }) => name.replaceAll(".", "-"));
  return {
    stops: sets.flatMap((set, index) => [
      ...(names.indexOf(names[index] ?? "") < index
        ? [
            {
              field: `${pathOf(index)}.name`,
              value: set.name,
              message: "another set has this name; choose a different one",
            },
          ]
        : []),
      ...setProblems(pathOf(index), set),
      ...templateProblems(`${pathOf(index)}.volumeClaimTemplates`, set),
    ]),
    ignores: sets.flatMap((set, index) => [
      ...weightingProblems(set.config, (name) => `${pathOf(index)}.config.${name}`),
      ...weightingProblems(configOf(templatesOf(set)), (name) => {
        return `${pathOf(index)}.volumeClaimTemplates[].metadata.annotations.${name === "crushRoot" ? name : annotated[name]}`;
      }),
    ]),
  };
}

function setProblems(path: string, set: GivenSet): SpecProblem[] {
  const { name, count, deviceClass, templates } = deviceSetOf(set);
  const ids = templates.map((template) =>
    claimIdOf(name, template.name, Math.min(count, mostInSet) - 1),
  );
  const problems: SpecProblem[] = [];
  const add = (field: string, value: unknown, message: string) =>
    problems.push({ field: `${path}.${field}`, value, message });
  const unfit = ids.find((id) => !isDnsSubdomain(id) || id.length > longestId);
  if (unfit !== undefined || !isLabelValue(name))
    add(
      "name",
      name,
      `a PVC would be named ${unfit ?? name}…; use at most ${longestId} lower-case letters, digits and hyphens for that`,
    );
  if (count > mostInSet) add("count", count, `it must be at most ${mostInSet}`);
  if (!isLabelValue(deviceClass))
    add(
      "volumeClaimTemplates[].metadata.annotations.crushDeviceClass",
      deviceClass,
      "it must be valid as a label value, such as ssd",
    );
  return problems;
}

function templateProblems(path: string, set: GivenSet): SpecProblem[] {
  const roles = givenTemplates(set).map((template) => roleOf(set, template));
  const problems = givenTemplates(set).flatMap(({ metadata, spec }, index): SpecProblem[] => {
    const problem = (field: string, value: unknown, message: string) => [
      { field: `${path}[${index}].${field}`, value, message },
    ];
    if (roles[index] === undefined || roles.indexOf(roles[index]) < index)
      return problem(
        "metadata.name",
        metadata?.name,
        "several templates must have different names of data, metadata and wal",
      );
    if ((spec?.volumeMode ?? "Block") !== "Block")
      return problem("spec.volumeMode", spec?.volumeMode, "it must be Block");
    const size = spec?.resources?.requests?.["storage"];
    return (parseQuantity(String(size)) ?? 0) > 0
      ? []
      : problem("spec.resources.requests.storage", size, "it must be a size, such as 100Gi");
  });
  const lacksData = problems.length === 0 && !roles.includes("data");
  return lacksData
    ? [{ field: path, value: roles, message: "it must have a template with the name data" }]
    : problems;
}
