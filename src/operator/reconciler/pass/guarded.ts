import {
  type Clock,
  type Kind,
  type Kube,
  type KubeObject,
  type KubeReader,
  keyOf,
  monotonicMs,
  type Stored,
} from "../../../library/kube/index.ts";
import { isForced } from "../../api/shared/force-deletion.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { isMutation } from "../../ceph/is-mutation.ts";
import { needsPermit } from "../../ceph/needs-permit.ts";
import { refuseOversized } from "../../daemons/pod/oversized.ts";

/**
 * The object was deleted, replaced by another one with its name, or has a newer spec, so the pass
 * must stop. A watch event triggers the next.
 */
export class ObjectGoneError extends Error {
  override readonly name = "ObjectGoneError";
}

/** Milliseconds for which an answer stays valid, because a pass may pause between two changes. */
const trustedMs = 2000;

/**
 * Clients of Kubernetes and Ceph for a pass over `object`, which refuse changes after the object
 * was deleted or replaced, or got a newer spec. They ask the API server before the first change,
 * and again if the last answer is older than 2 s. With a cache that is behind, the pass could
 * otherwise re-create what was removed, or restore settings that a user has already corrected.
 * Worse, it could remove what belongs to a new object with the same name. They also refuse Pods
 * that Linux would not start; see `refuseOversized`. And they refuse a command that cannot be
 * undone unless it comes through a `Permit`, so that no raw command gets around the gate.
 *
 * After `signal` has aborted they refuse every change, so that a step over thousands of daemons
 * ends at the pass's time limit.
 *
 * @throws ObjectGoneError, or the signal's reason, from every call that would change something
 */
export function guarded<T extends KubeObject>(
  kind: Kind<T>,
  object: Stored<T>,
  { kube, live, clock }: { readonly kube: Kube; readonly live: KubeReader; readonly clock: Clock },
  signal: AbortSignal,
): { readonly kube: Kube; readonly ceph: (connection: Ceph) => Ceph } {
  const { namespace, name, uid, generation, deletionTimestamp } = object.metadata;
  const who = `${kind.kind} ${kind.namespaced ? `${namespace}/` : ""}${name}`;
  let asked: Promise<void> | undefined;
  let askedAt = 0;
  const ask = async (): Promise<void> => {
    const found = await live.get(kind, keyOf(object));
    if (
      found?.metadata.uid !== uid ||
      (found?.metadata.deletionTimestamp === undefined) !== (deletionTimestamp === undefined)
    )
      throw new ObjectGoneError(`${who} was deleted or replaced`);
    if (found?.metadata.generation !== generation)
      throw new ObjectGoneError(`${who} has a newer spec`);
    // an annotation does not change the generation
    if (isForced(object) && found !== undefined && !isForced(found))
      throw new ObjectGoneError(`${who} is no longer forced`);
  };
  const assure = async (): Promise<void> => {
    if (asked === undefined || monotonicMs(clock) - askedAt > trustedMs) {
      asked = ask();
      askedAt = monotonicMs(clock);
    }
    await asked;
    signal.throwIfAborted();
  };
  return {
    kube: {
      ...kube,
      create: async (of, made) => {
        refuseOversized(made);
        await assure();
        return kube.create(of, made);
      },
      apply: async (of, made, options) => {
        refuseOversized(made);
        await assure();
        return kube.apply(of, made, options);
      },
      // an object found by name may belong to a successor
      update: async (of, changed) => {
        await assure();
        return kube.update(of, changed);
      },
      mergePatch: async (of, key, patch, options) => {
        await assure();
        return kube.mergePatch(of, key, patch, options);
      },
      delete: async (of, key, options) => {
        await assure();
        return kube.delete(of, key, options);
      },
    },
    ceph: (connection) => guardedCeph(connection, assure),
  };
}

function guardedCeph(connection: Ceph, assure: () => Promise<void>): Ceph {
  return {
    command: async (command, { isPermitted, ...options } = {}) => {
      if (isPermitted !== true && needsPermit(command))
        throw new Error(`${command.prefix} cannot be undone, and has not passed the gate`);
      if (isMutation(command)) await assure();
      return connection.command(command, options);
    },
    close: () => connection.close(),
  };
}
