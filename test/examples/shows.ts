import { certificatesShow } from "./certificates.ts";
import { curryShow } from "./curry.ts";
import { imagesShow } from "./images.ts";
import { rolloutShow } from "./rollout.ts";
import type { Show } from "./show.ts";

export const shows: readonly Show[] = [curryShow, rolloutShow, certificatesShow, imagesShow];
