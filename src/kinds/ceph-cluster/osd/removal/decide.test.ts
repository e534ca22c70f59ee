import { expect, test } from "@jest/globals";
import { type CopyFacts, lossRiskOf } from "./decide.ts";

const pgsIn = (...states: string[]) => ({ pgs: states.map((state_name) => ({ state_name, count: 1 })) });
const sound: CopyFacts = { hasMgr: true, ...pgsIn("active+clean+remapped"), healthChecks: [], poolSizes: [3], isUp: true };

test.each<[Partial<CopyFacts>, string | undefined]>([
  [{}, undefined],
  [{ isUp: false, ...pgsIn("active+undersized+degraded") }, undefined],
  [{ isUp: true, ...pgsIn("active+undersized+degraded") }, "degraded"],
  [{ hasMgr: false }, "noMgr"],
  [{ poolSizes: [3, 1] }, "oneCopy"],
  [pgsIn("active+clean", "down"), "inactive"],
  [pgsIn("incomplete"), "inactive"],
  [pgsIn("stale+active+clean"), "inactive"],
  [{ isUp: false, healthChecks: ["OBJECT_UNFOUND"] }, "unfound"],
])("with %j, the risk of destroying an OSD by force is %s", (facts, risk) => {
  expect(lossRiskOf({ ...sound, ...facts })).toBe(risk);
});
