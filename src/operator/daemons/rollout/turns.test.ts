import { expect, test } from "@jest/globals";
import { type DaemonFlags, decideTurns, recordAfterRollout } from "./turns.ts";

const osd = (id: number, presence: DaemonFlags["presence"]): DaemonFlags => ({
  daemon: `osd.${id}`,
  type: "osd",
  turn: 3,
  presence,
  before: "serving",
  generation: 2,
  template: presence === "up" ? "hasRun" : "untried",
});

test("a disk that has died in its restart is no suspect after the roll-out", () => {
  const dead = osd(2, "down");

  expect(decideTurns([osd(0, "up"), osd(1, "up"), dead]).cleared).toContain("osd.2");
  expect(recordAfterRollout(dead)).toEqual({ before: "down", generation: 2 });
});

test("a survivor keeps its record beside two suspects, so that one of them alone holds no mon", () => {
  const survivors = [osd(0, "up"), osd(1, "up")];

  expect(decideTurns([...survivors, osd(2, "down"), osd(3, "down")]).cleared).toEqual(["osd.0"]);
  expect(decideTurns([osd(1, "up"), osd(2, "down"), osd(3, "givenUp")]).broken).toEqual([]);
});

test("all OSDs of a node that has died during their restart are one fault", () => {
  const on = (lostNode: string, id: number): DaemonFlags => ({
    ...osd(id, "down"),
    lacks: "node",
    lostNode,
  });
  const waitsFor = (lost: readonly DaemonFlags[]) =>
    decideTurns(lost).suspectsBefore({ type: "osd", turn: 3, change: "edit" });

  expect(waitsFor([on("node1", 0), on("node1", 1)])).toEqual([]);
  expect(waitsFor([on("node1", 0), on("node2", 1)])).toHaveLength(2);
});
