import { poolReasons } from "../pools/reasons.ts";
import type { Meanings } from "../reconciler/status/meanings.ts";

/** Condition reasons of every kind with the pools of a zone. */
export const zonePoolReasons = {
  PoolsMissing: {
    meaning:
      "the spec relies on pools that do not exist, or are not available yet; the message names them",
    helps:
      "create the missing pools as CephBlockPools with `application: rgw`, or set both `metadataPool` and `dataPool`",
  },
  PoolUnsuitable: {
    meaning:
      "a shared pool for metadata or indexes is erasure coded; RGW stores this data as omaps (key-value data), which only replicated pools support",
    helps: "specify a replicated pool for the metadata and the indexes",
  },
  ...poolReasons,
} as const satisfies Meanings;

export type ZonePoolReason = keyof typeof zonePoolReasons;
