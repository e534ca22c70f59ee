import { certificatesShow } from "./certificates.ts";
import { curryShow } from "./curry.ts";
import { imagesShow } from "./images.ts";
import { memcachedShow } from "./memcached.ts";
import { rolloutShow } from "./rollout.ts";
import type { Show } from "./show.ts";

export const shows: readonly Show[] = [
  memcachedShow,
  curryShow,
  rolloutShow,
  certificatesShow,
  imagesShow,
];
