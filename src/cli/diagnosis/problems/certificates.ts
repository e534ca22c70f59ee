// The certificates of the RGWs. Rook neither checks them, nor restarts the RGWs for a new one.

import { CephObjectStore } from "../../../operator/api/ceph-object-store/ceph-object-store.ts";
import { labelled } from "../../../operator/daemons/lookups.ts";
import { runningSince } from "../../../operator/daemons/pod/pods.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { sayTime } from "../../../operator/daemons/trouble/trouble.ts";
import {
  expiryOf,
  type StoreCertificate,
} from "../../../operator/kinds/ceph-object-store/certificate.ts";
import { helpToRenew, sayExpiry } from "../../../operator/kinds/ceph-object-store/explain.ts";
import { hasFinding } from "../../../operator/reconciler/status/message.ts";
import { known } from "../../cluster/fact.ts";
import { aboutObject } from "../../findings/finding.ts";
import { operatorProgram, operatorState } from "../../rules/operator.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";
import { claimsOfObject } from "./claims.ts";
import type { ObjectState } from "./object-states.ts";

const isOperatorDown = (seen: Observed) => operatorState(seen).type === "down";

/** Whether an operator runs that checks certificates, and restarts the RGWs for a new one. */
const isAttended = (seen: Observed) =>
  operatorProgram(seen)?.name === "Jackdaw" && !isOperatorDown(seen);

const rgwsOf = ({ deployments }: Observed, store: string) => labelled(deployments, "rgw", store);

const restartsOf = (seen: Observed, store: string) =>
  rgwsOf(seen, store).map(
    ({ metadata }) => command`kubectl rollout restart deployment ${metadata.name}`,
  );

/** The certificate of a store; undefined if it has none, or if it could not be read. */
export function certificateOf(seen: Observed, store: string): StoreCertificate | undefined {
  const fact = seen.certificates.get(store);
  return fact && known(fact);
}

/** At most one problem for each store with RGWs in this cluster. */
export function certificateProblems(seen: Observed, states: readonly ObjectState[]): Problem[] {
  return states.flatMap((state) => {
    const { kind, metadata } = state.object;
    if (kind !== CephObjectStore.kind || metadata.namespace !== seen.namespace) return [];
    const certificate = certificateOf(seen, metadata.name);
    if (certificate === undefined || rgwsOf(seen, metadata.name).length === 0) return [];
    return expiryProblem(seen, state, certificate) ?? loadProblem(seen, state, certificate) ?? [];
  });
}

function expiryProblem(
  seen: Observed,
  { object, title, message }: ObjectState,
  certificate: StoreCertificate,
): Problem | undefined {
  const expiry = expiryOf(certificate, seen.now);
  if (expiry === undefined) return undefined;
  const words = sayExpiry({ ...certificate, ...expiry });
  const isToldByOperator = hasFinding(message, words) && !isOperatorDown(seen);
  if (isToldByOperator) return undefined;
  const restart = advise("then restart the RGWs", ...restartsOf(seen, object.metadata.name));
  return {
    severity: expiry.stopsClients ? "outage" : "warning",
    code: expiry.hasExpired ? "CertificateExpired" : "CertificateExpiring",
    subject: aboutObject(object),
    summary: `${title}: ${words}`,
    help: [helpToRenew(seen.namespace, certificate), ...(isAttended(seen) ? [] : [restart])],
    claims: expiry.stopsClients ? claimsOfObject(seen, object) : [],
  };
}

/** An RGW reads its certificate when it starts. */
function loadProblem(
  seen: Observed,
  { object, title }: ObjectState,
  { secret, from }: StoreCertificate,
): Problem | undefined {
  // a restart would load a certificate that clients do not accept yet
  if (isAttended(seen) || seen.now < from) return undefined;
  const { name } = object.metadata;
  const pods = labelled(seen.workloads.pods, "rgw", name);
  if (!pods.some((pod) => (runningSince(pod) ?? Infinity) < from)) return undefined;
  return {
    severity: "warning",
    code: "CertificateNotLoaded",
    subject: aboutObject(object),
    summary: `RGWs of ${title} probably still serve a previous certificate, which may have expired`,
    detail: `they started before the certificate in Secret ${secret} was issued, at ${sayTime(from, Infinity)}`,
    help: [advise("restart the RGWs", ...restartsOf(seen, name))],
  };
}

/** The certificates that neither this command nor the operator has checked. */
export function uncheckedCertificates(seen: Observed): Advice[] {
  if (isAttended(seen)) return [];
  return [...seen.certificates].flatMap(([store, fact]) =>
    "failure" in fact
      ? advise(
          `the certificate of CephObjectStore ${store}, because ${fact.failure}; to see its Secret's name`,
          command`kubectl describe cephobjectstore ${store}`,
        )
      : [],
  );
}
