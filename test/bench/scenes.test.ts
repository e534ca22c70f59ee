import { expect, test } from "@jest/globals";
import type { Figures } from "./figures.ts";
import { play, type Scene, settingUp } from "./scenes.ts";

async function outcomeOf(...scenes: Scene[]) {
  const figures: Figures[] = [];
  const lost: string[] = [];
  await play(scenes, {
    onFigures: (each) => figures.push(each),
    onFailure: (text, isLost) => isLost && lost.push(text),
  });
  return { figures, lost };
}

/** Work that fails this many times, and then gives the number of its attempts. */
function failing(times: number): () => Promise<Figures> {
  let attempts = 0;
  return async () => {
    attempts += 1;
    if (attempts <= times) throw new Error("connection lost");
    return { attempts };
  };
}

const next: Scene = { title: "next", measure: async () => ({ next: 1 }) };

test("a scene whose set-up fails begins again", async () => {
  const setUp = failing(2);

  const outcome = await outcomeOf({ title: "drain", measure: () => settingUp(setUp) });

  expect(outcome).toEqual({ figures: [{ attempts: 3 }], lost: [] });
});

test("a scene is given up after three set-ups, and the next one runs", async () => {
  const setUp = failing(3);

  const outcome = await outcomeOf({ title: "drain", measure: () => settingUp(setUp) }, next);

  expect(outcome).toEqual({
    figures: [{ next: 1 }],
    lost: ['"drain" has failed: connection lost'],
  });
});

test("a measurement that fails is reported and not repeated", async () => {
  const outcome = await outcomeOf({ title: "drain", measure: failing(1) }, next);

  expect(outcome).toEqual({
    figures: [{ next: 1 }],
    lost: ['"drain" has failed: connection lost'],
  });
});

test("the failure of a scene that the others need ends the run", async () => {
  const outcome = await outcomeOf({ title: "bring-up", measure: failing(1), isNeeded: true }, next);

  expect(outcome).toEqual({
    figures: [],
    lost: ['"bring-up" has failed, which ends this run: connection lost'],
  });
});
