import { expect, test } from "@jest/globals";
import { allCrds, allOfOperator, type Cell, cellsOf, outcomeOf, titleOf } from "./cells.ts";

const timeoutMs = 120_000;

/** Of the manifests, which need neither helm nor kubectl. */
const cellOf = (
  mistake: Cell["mistake"],
  target: string,
  protection: Cell["protection"] = "unprotected",
): Cell => ({ installation: "manifests", protection, mistake, target });

const someCells = [
  cellOf("delete", allCrds),
  cellOf("delete", "CustomResourceDefinition objectbucketclaims.objectbucket.io"),
  cellOf("delete", "Namespace rook-ceph"),
  cellOf("foreground", "CephCluster rook-ceph"),
  cellOf("foreground", "CephFilesystem myfs"),
  cellOf("rename", "CephBlockPool images"),
  cellOf("rename", "CephObjectStore my-store"),
  cellOf("rename", "ObjectBucketClaim invoices"),
];

test.each(someCells.map((cell) => [titleOf(cell), cell] as const))(
  "a single mistake loses no data, and stops no storage: %s",
  async (_, cell) => {
    expect(cellsOf(cell.installation)).toContainEqual(cell);
    expect(await outcomeOf(cell)).toEqual({ isRefused: false, givenUp: [], complaints: [] });
  },
  timeoutMs,
);

test.each([
  ["delete", "Namespace rook-ceph"],
  ["delete", "CustomResourceDefinition objectbucketclaims.objectbucket.io"],
  ["delete", allOfOperator],
  ["foreground", "CephCluster rook-ceph"],
] as const)(
  "the protection refuses twice: %s %s",
  async (mistake, target) => {
    const outcome = await outcomeOf(cellOf(mistake, target, "protected"));

    expect(outcome).toEqual({ isRefused: true, givenUp: [], complaints: [] });
  },
  timeoutMs,
);

test(
  "the deletion of an application's namespace costs the data of that application",
  async () => {
    expect(await outcomeOf(cellOf("delete", "Namespace shop", "protected"))).toEqual({
      isRefused: false,
      givenUp: expect.arrayContaining([
        "the volume of PVC shop/database",
        "bucket invoices in realm my-store",
      ]),
      complaints: [],
    });
  },
  timeoutMs,
);
