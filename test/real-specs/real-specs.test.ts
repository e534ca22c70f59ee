import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import { CephCluster } from "../../src/api/ceph-cluster/ceph-cluster.ts";
import { operatorKinds } from "../../src/kinds/index.ts";
import { Node } from "../../src/kube/kinds.ts";
import { isKubeError } from "../../src/kube/kube-error.ts";
import type { KubeObject } from "../../src/kube/object.ts";
import { createTestWorld, type TestWorld } from "../support/test-world.ts";
import { dropped, ends, withoutEffect } from "./ends.ts";

/** Specs of real clusters, and the nodes with the disks that they want. */
const folder = new URL("./specs/", import.meta.url);
const numbers = readdirSync(folder).flatMap((file) => /^(\d+)\.yaml$/.exec(file)?.[1] ?? []);

interface SpecNode {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** As simulated disks are written: `sdb`, `rook/osd=!lvm`. */
  readonly disks: readonly string[];
  /** Device classes by disk. */
  readonly classes: Readonly<Record<string, string>>;
}

const read = (file: string): string => readFileSync(new URL(file, folder), "utf8");

/** `sdb:10@ssd=!lvm` of `sdb=!lvm` and `ssd`; the size is said, since names have colons too. */
function withClass(disk: string, deviceClass: string | undefined): string {
  const [name = "", ...rest] = disk.split("=");
  return [`${name}:10${deviceClass === undefined ? "" : `@${deviceClass}`}`, ...rest].join("=");
}

/** The operator at rest on the objects of a spec. */
async function settled(number: string): Promise<{ world: TestWorld; objects: readonly KubeObject[]; refused: ReadonlySet<KubeObject> }> {
  const nodes = JSON.parse(read(`${number}.nodes.json`)) as readonly SpecNode[];
  const objects = parseAllDocuments(read(`${number}.yaml`)).map((document) => document.toJS() as KubeObject);
  const [cluster, ...others] = objects;
  if (cluster?.kind !== CephCluster.kind) throw new Error(`${number}.yaml does not begin with a CephCluster`);
  const disks = Object.fromEntries(
    nodes.map(({ name, disks: words, classes }) => [name, words.map((word) => withClass(word, classes[word])).join(" ")]),
  );
  const { ipFamily } = (cluster as CephCluster).spec.network ?? {};
  const addresses = ipFamily ? { ipFamilies: [ipFamily] } : {};
  const world = await createTestWorld({ devices: {}, disks, nodes: nodes.length, cluster: cluster as CephCluster, ...addresses });
  for (const { name, labels } of nodes) {
    await world.kube.mergePatch(Node, { name }, { metadata: { labels } });
    await world.kube.mergePatch(Node, { name }, { status: { allocatable: { cpu: "64", memory: "512Gi" } } }, { subresource: "status" });
  }
  const refused = new Set<KubeObject>();
  for (const object of others) {
    const kind = operatorKinds.find(({ kind: each }) => each.kind === object.kind)?.kind;
    if (kind === undefined) throw new Error(`${number}.yaml has a ${object.kind ?? ""}`);
    await world.kube.create(kind, object).catch((error: unknown) => {
      if (!isKubeError(error, "invalid")) throw error;
      refused.add(object);
    });
  }
  await world.settle();
  return { world, objects, refused };
}

/** What each object that is not Ready says: `CephCluster StorageNotSupported`. */
async function notReady({ world, objects, refused }: Awaited<ReturnType<typeof settled>>): Promise<string[]> {
  const said = await Promise.all(
    objects.map(async (object) => {
      const { kind, metadata } = object;
      if (refused.has(object)) return [`${kind} is refused by the API server`];
      const found = operatorKinds.find(({ kind: each }) => each.kind === kind)?.kind;
      const ready = found && (await world.conditionOf(found, metadata.name ?? "", "Ready"));
      return ready?.status === "True" ? [] : [`${kind} ${ready?.reason ?? "says nothing"}`];
    }),
  );
  return [...new Set(said.flat())];
}

/** The fields that the operator reports as without effect: `CephCluster csi`. */
function reportedIn(world: TestWorld): string[] {
  const said = operatorKinds.flatMap(({ kind }) =>
    world
      .eventsAbout(kind)
      .filter(({ reason }) => reason === "NotYetSupported")
      .flatMap(({ message }) => message.replace(/^[^:]*: /, "").split(", "))
      .map((field) => `${kind.kind} ${field}`),
  );
  return [...new Set(said)].sort();
}

/** The fields that the API server drops, because no CRD has them: no status can name them. */
async function droppedOf({ world, objects, refused }: Awaited<ReturnType<typeof settled>>): Promise<string[]> {
  const lost = await Promise.all(
    objects.map(async (object) => {
      const kind = operatorKinds.find(({ kind: each }) => each.kind === object.kind)?.kind;
      const { namespace = "", name = "" } = object.metadata;
      const found = refused.has(object) || kind === undefined ? object : await world.kube.get(kind, { namespace, name });
      return lostFields(specOf(object), specOf(found)).map((field) => `${object.kind} ${field}`);
    }),
  );
  return [...new Set(lost.flat())].sort();
}

const specOf = (object: KubeObject | undefined): unknown => (object as { readonly spec?: unknown } | undefined)?.spec;

/** Paths of the fields that `given` has and `kept` lacks; `[]` is every element of a list. A null asks for nothing. */
function lostFields(given: unknown, kept: unknown, path = ""): string[] {
  if (given === null || typeof given !== "object") return given === null || kept !== undefined ? [] : [path];
  if (kept === undefined) return [path];
  const isList = Array.isArray(given);
  return Object.entries(given).flatMap(([name, value]) =>
    lostFields(value, (kept as Readonly<Record<string, unknown>>)[name], isList ? `${path}[]` : path === "" ? name : `${path}.${name}`),
  );
}

/** The fields of a table that list this spec. */
function fieldsFor(number: string, table: Readonly<Record<string, string>>): string[] {
  return Object.entries(table).flatMap(([field, specs]) => (specs.split(" ").includes(number) ? [field] : []));
}

describe("a real spec", () => {
  test("has an end in the table, each of them", () => {
    expect(Object.keys(ends).sort()).toEqual(numbers);
    const listed = [withoutEffect, dropped].flatMap((table) => Object.values(table).flatMap((specs) => specs.split(" ")));
    expect(listed.filter((number) => !numbers.includes(number))).toEqual([]);
  });

  test.each(numbers)("%s comes to the end in the table", async (number) => {
    const end = await settled(number);
    expect({ notReady: await notReady(end), withoutEffect: reportedIn(end.world), dropped: await droppedOf(end) }).toEqual({
      notReady: ends[number],
      withoutEffect: fieldsFor(number, withoutEffect),
      dropped: fieldsFor(number, dropped),
    });
  });
});
