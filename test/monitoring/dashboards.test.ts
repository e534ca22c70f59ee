import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { dashboardMaps, dashboardsIn, type Panel } from "./dashboards.ts";
import { dashboardFiles } from "./detail-dashboards.ts";

test("there are dashboards for Ceph, for its parts and for the operator", () => {
  const parts = ["osds", "pools", "rgws", "mdss", "mirroring"].map(
    (part) => `jackdaw-ceph-${part}`,
  );
  expect(dashboardMaps.flatMap(dashboardsIn).map(({ uid }) => uid)).toEqual([
    "jackdaw-ceph",
    ...parts,
    "jackdaw-operator",
  ]);
});

test.each(Object.entries(dashboardFiles()))(
  "%s is current; `make manifests` writes it",
  (path, text) => {
    expect(readFileSync(path, "utf8")).toBe(text);
  },
);

const overlap = (a: Panel, b: Panel): boolean =>
  a.gridPos.x < b.gridPos.x + b.gridPos.w &&
  b.gridPos.x < a.gridPos.x + a.gridPos.w &&
  a.gridPos.y < b.gridPos.y + b.gridPos.h &&
  b.gridPos.y < a.gridPos.y + a.gridPos.h;

describe.each(dashboardMaps.map((map) => [map.metadata.name ?? "", map] as const))(
  "the dashboard %s",
  (_name, map) => {
    const panels = dashboardsIn(map).flatMap((dashboard) => dashboard.panels);

    test("has the label that Grafana's sidecar looks for", () => {
      expect(map.metadata.labels).toEqual({ grafana_dashboard: "1" });
    });

    test("keeps Flux from substituting Grafana's variables", () => {
      expect(map.metadata.annotations).toEqual({
        "kustomize.toolkit.fluxcd.io/substitute": "disabled",
      });
    });

    test("has a title, an id of its own and a query for each panel, and no panel covers another", () => {
      expect(
        panels.filter(
          ({ title, targets = [] }) =>
            title === "" || targets.length === 0 || targets.some(({ expr }) => !expr),
        ),
      ).toEqual([]);
      expect(new Set(panels.map(({ id }) => id)).size).toBe(panels.length);
      const covered = panels.filter((panel, index) =>
        panels.slice(0, index).some((other) => overlap(panel, other)),
      );
      expect([...covered, ...panels.filter(({ gridPos }) => gridPos.x + gridPos.w > 24)]).toEqual(
        [],
      );
    });
  },
);
