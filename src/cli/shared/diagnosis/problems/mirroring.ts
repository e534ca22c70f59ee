import { type Advice, advise, command } from "../../../../daemons/diagnosis/advice.ts";
import { explainTrouble } from "../../../../pools/mirroring/explain.ts";
import {
  acceptsTrouble,
  isUnwell,
  mirroringTrouble,
  reportsMirroring,
} from "../../../../pools/mirroring/trouble.ts";
import { sayObjects } from "../../../../text.ts";
import { isRook } from "../../rules/operator.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";
import type { ObjectState } from "./object-states.ts";

/** Ceph has no health check for mirroring, and a pool whose mirroring fails is still Ready. */
export function mirroringProblems(seen: Observed, states: readonly ObjectState[]): Problem[] {
  return states.flatMap(({ title, object }): Problem[] => {
    const trouble = mirroringTrouble(object.status);
    if (trouble === undefined || acceptsTrouble(object, seen.cluster)) return [];
    const { predicate, detail, help } = explainTrouble(trouble);
    const summary = `The mirroring of ${title} ${predicate}`;
    const common = { code: "MirroringUnwell", summary, detail } as const;
    if (!isUnwell(trouble)) return [{ ...common, severity: "note", help: [] }];
    const log = command`kubectl logs -l app=rook-ceph-rbd-mirror --tail=50`;
    return [{ ...common, severity: "warning", help: [advise(`${help}; see also`, log)] }];
  });
}

/** The mirroring of a RADOS namespace has no field `enabled`. */
function isMirrored({ object }: ObjectState): boolean {
  const { spec } = object as {
    readonly spec?: { readonly mirroring?: { readonly enabled?: boolean } };
  };
  if (object.kind === "CephBlockPoolRadosNamespace") return spec?.mirroring !== undefined;
  return spec?.mirroring?.enabled === true;
}

/** The copies at other sites whose age no status tells. */
export function uncheckedCopies(seen: Observed, states: readonly ObjectState[]): Advice[] {
  if (seen.applications.subject !== undefined) return [];
  const unknown = states
    .filter(isMirrored)
    .filter(({ object }) => isRook(seen) || !reportsMirroring(object.status))
    .map(({ title }) => title);
  const ofMirrors = `whether the mirrored copies of ${sayObjects(unknown)} are current (docs/sites/mirroring.md#status)`;
  const hasZone = states.some(({ object }) => object.kind === "CephObjectZone");
  return [
    ...(unknown.length > 0 ? [advise(ofMirrors)] : []),
    ...(hasZone ? [advise("whether the zones are in sync (docs/sites/multisite.md)")] : []),
  ];
}
