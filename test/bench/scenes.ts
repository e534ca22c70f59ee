// A benchmark is a row of scenes. One that fails costs its own figures, and not those of the others.

import type { Figures } from "./figures.ts";

/** One measurement. */
export interface Scene {
  readonly title: string;
  readonly measure: () => Promise<Figures>;
  /** The later scenes cannot run without this one. */
  readonly isNeeded?: boolean;
}

/** Hears what comes of each scene. */
export interface Audience {
  readonly onFigures: (figures: Figures) => void;
  /** `isLost` is false if the scene is set up again. */
  readonly onFailure: (text: string, isLost: boolean) => void;
}

class SetUpFailure extends Error {}

const mostSetUps = 3;

const messageOf = (error: unknown) => (error instanceof Error ? error.message : String(error));

/** Does work that precedes a scene's measurement. If it fails, the scene begins again. */
export async function settingUp<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw new SetUpFailure(messageOf(error), { cause: error });
  }
}

/**
 * Plays the scenes in their order. A measurement that has failed is never repeated, because the
 * figures would then show only the attempts that went well.
 */
export async function play(scenes: readonly Scene[], audience: Audience): Promise<void> {
  for (const scene of scenes) {
    const figures = await figuresOf(scene, audience);
    if (figures !== undefined) audience.onFigures(figures);
    else if (scene.isNeeded) return;
  }
}

async function figuresOf(
  { title, measure, isNeeded }: Scene,
  { onFailure }: Audience,
): Promise<Figures | undefined> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await measure();
    } catch (error) {
      if (error instanceof SetUpFailure && attempt < mostSetUps) {
        onFailure(`"${title}" is set up again: ${error.message}`, false);
        continue;
      }
      const consequence = isNeeded ? ", which ends this run" : "";
      onFailure(`"${title}" has failed${consequence}: ${messageOf(error)}`, true);
      return undefined;
    }
  }
}
