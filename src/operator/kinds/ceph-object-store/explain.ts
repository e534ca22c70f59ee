import { type Node, namespaceOf, type Pod } from "../../../library/kube/index.ts";
import {
  type CephObjectStore,
  gatewayOf,
  nameOf,
  names,
} from "../../api/ceph-object-store/ceph-object-store.ts";
import { tlsSecretOf } from "../../api/ceph-object-store/endpoints.ts";
import { visible } from "../../ceph/quote.ts";
import { type EndingPod, sayEndingPod } from "../../daemons/pod/stuck-pods.ts";
import {
  type Advice,
  advise,
  type Command,
  command,
  sayHelp,
} from "../../daemons/trouble/advice.ts";
import { sayTime } from "../../daemons/trouble/trouble.ts";
import { plural, sayObjects } from "../../text.ts";

/** Facts to report about a store. `words` is the error of Ceph or of RGW. */
export type StoreFact =
  | { readonly type: "zoneTaken"; readonly what: "zone" | "zonegroup" | "realm" }
  | { readonly type: "onlyOtherZones" }
  /**
   * The RGWs serve `zone`, and the spec names another one. `count` is undefined if Ceph cannot list
   * the buckets.
   */
  | { readonly type: "leavesBuckets"; readonly zone: string; readonly count: number | undefined }
  | { readonly type: "optionRefused"; readonly option: string; readonly words: string }
  /** Options in Ceph's configuration that the spec does not ask for. */
  | { readonly type: "optionsLeft"; readonly options: readonly string[] }
  | { readonly type: "noAnswer" | "unknownHost"; readonly url: string; readonly words: string }
  | { readonly type: "noAdminOps" | "serverErrors"; readonly url: string; readonly words: string }
  | { readonly type: "noCertificate" | "noReadAffinity" | "noAdminApi" | "tooFewInstances" }
  | { readonly type: "poolsOfZone"; readonly fields: readonly string[] }
  | { readonly type: "rootInactive"; readonly zone: string }
  | { readonly type: "endingGateways"; readonly stuck?: EndingPod | undefined }
  /** `missed` are the other daemons of the node that Ceph misses. */
  | {
      readonly type: "cutOff";
      readonly pod: string;
      readonly node: string;
      readonly missed: readonly string[];
    }
  | KeptGateways
  | CertificateEnds;

/** Old RGWs that a roll-out cannot replace. */
interface KeptGateways {
  readonly type: "keptGateways";
  readonly pods: readonly Pod[];
  readonly nodes: readonly Node[];
}

/** The Secret with the RGWs' certificate. */
export interface CertificateSource {
  readonly secret: string;
  readonly secretType: string | undefined;
  /** Whether the Secret has `tls.crt`, and not `cert`. */
  readonly isPair: boolean;
  /** The Certificate from which cert-manager writes the Secret. */
  readonly managedBy?: string | undefined;
}

/** The RGWs' certificate is valid `until` then, in milliseconds since 1970. */
interface CertificateEnds extends CertificateSource {
  readonly type: "certificateEnds";
  readonly until: number;
  readonly hasExpired: boolean;
}

/** The sentence for a fact. */
export function explainStore(store: CephObjectStore, fact: StoreFact): string {
  const name = nameOf(store);
  switch (fact.type) {
    case "zoneTaken":
      return `The ${fact.what} ${name} already exists and ${fact.what === "realm" ? "has other zonegroups" : "belongs to another realm"}; choose another name for the store, or set spec.zone.name`;
    case "onlyOtherZones":
      return `The zonegroup ${name} has only other zones; if zone ${name} has left it in a failover, add it again with radosgw-admin zonegroup add, else choose another name for the store`;
    case "leavesBuckets":
      return `The RGWs stay in zone ${fact.zone}, because it ${fact.count === undefined ? "may have buckets" : `has buckets (${fact.count})`} that their clients would lose; undo the change of spec.zone.name, and create another store for the other zone`;
    case "optionRefused":
      return `Ceph refuses option ${fact.option} of the RGWs: ${fact.words}`;
    case "optionsLeft":
      return `options of the RGWs that are not in spec.gateway.rgwConfig stay in Ceph: ${fact.options.join(", ")}; to clear one, run ceph config rm ${names.entity(name)} ${fact.options[0]}`;
    case "noAnswer":
      return `Waiting for object store ${name} to answer an S3 request at ${fact.url}: ${fact.words}`;
    case "unknownHost":
      return `The RGWs of ${name} take the host name in ${fact.url} for that of a bucket (${fact.words}); add it to the option rgw_dns_name, or remove that option and use spec.hosting.dnsNames`;
    case "tooFewInstances":
      return `spec.gateway.instances is ${gatewayOf(store).instances}, which counts as 1; use a positive number, and to stop all RGWs, scale their Deployment to 0`;
    case "poolsOfZone":
      return `${fact.fields.map((field) => `spec.${field}`).join(", ")}: without effect, because the CephObjectZone in spec.zone.name has the pools`;
    case "rootInactive":
      return `Zone ${visible(fact.zone)} cannot be read, because placement groups of pool .rgw.root are inactive; see its CephObjectZone`;
    case "serverErrors":
      return `Repeated requests to the RGWs at ${fact.url} have failed: ${fact.words}; see the logs of the RGWs, and of any proxy at that address`;
    case "noAdminOps":
      return `the operator cannot manage users and claims at ${fact.url}: ${fact.words}`;
    case "noCertificate":
      return "spec.gateway.securePort has no effect without spec.gateway.sslCertificateRef";
    case "noReadAffinity":
      return "spec.gateway.readAffinity has no effect before Ceph 20";
    case "noAdminApi":
      return "the operator cannot manage users and claims, because spec.protocols.enableAPIs lacks admin";
    case "endingGateways":
      if (fact.stuck === undefined) return `Removing the RGWs of ${name}`;
      return `Removing the RGWs of ${name}: Ceph still lists one, and ${sayEndingPod(fact.stuck)}`;
    case "cutOff":
      return `The operator has deleted Pod ${fact.pod}, so that Kubernetes replaces it: ${fact.node} is Ready, but Ceph has lost contact with ${fact.missed.length === 0 ? "the RGW" : sayObjects(fact.missed)} there; check the network of ${fact.node}`;
    case "keptGateways":
      return explainKept(store, fact);
    case "certificateEnds":
      return `${sayExpiry(fact)}; ${sayHelp([helpToRenew(store.metadata.namespace, fact)])}`;
  }
}

function explainKept(store: CephObjectStore, { pods, nodes }: KeptGateways): string {
  const hosts = [...new Set(pods.flatMap(({ spec }) => spec?.nodeName ?? []))].sort();
  const rgws = plural(pods.length, "RGW on", "RGWs on");
  const keep = plural(pods.length, "keeps", "keep");
  const settings = tlsSecretOf(store) === undefined ? "settings" : "settings and certificate";
  const fact = `the ${rgws} ${sayObjects(hosts)} ${keep} the previous ${settings}, because the operator stops no RGW whose successor might find no node`;
  const cordoned = hosts.filter((host) =>
    nodes.some(({ metadata, spec }) => metadata.name === host && spec?.unschedulable === true),
  );
  if (cordoned.length > 0) {
    const uncordon = cordoned.map((host) => advise("", command`kubectl uncordon ${host}`));
    return `${fact}; to continue, run ${sayHelp(uncordon)}`;
  }
  const replicaSet = pods[0]?.metadata.ownerReferences?.find(({ kind }) => kind === "ReplicaSet");
  if ((gatewayOf(store).instances ?? 1) > 1 || replicaSet === undefined) return fact;
  // Kubernetes would replace a deleted Pod by another old one, which may win the node again
  const stop = command`kubectl -n ${namespaceOf(store)} delete replicaset ${replicaSet.name}`;
  const words = `if the new Pod fits on ${sayObjects(hosts)} in its place, delete the old Pod with its ReplicaSet, which stops S3 until the new Pod runs`;
  return `${fact}; ${sayHelp([advise(words, stop)])}`;
}

/** When a certificate ends, without the remedy. */
export function sayExpiry({ secret, until, hasExpired }: Omit<CertificateEnds, "type">): string {
  const at = sayTime(until, Infinity);
  const what = hasExpired
    ? `expired at ${at}, so HTTPS clients refuse the RGWs`
    : `expires at ${at}`;
  return `The certificate in Secret ${secret} ${what}`;
}

/** The step to a new certificate. cert-manager would overwrite one that a user has put in. */
export function helpToRenew(namespace: string, source: CertificateSource): Advice {
  if (source.managedBy === undefined) return advise("renew it", renewalCommand(namespace, source));
  return advise(
    "see why cert-manager has not renewed it",
    command`kubectl -n ${namespace} describe certificates.cert-manager.io ${source.managedBy}`,
  );
}

/** The command that puts a new certificate into a store's Secret, whose type cannot change. */
function renewalCommand(
  namespace: string,
  { secret, secretType, isPair }: CertificateSource,
): Command {
  if (secretType === "kubernetes.io/tls")
    return command`kubectl -n ${namespace} create secret tls ${secret} --cert=tls.crt --key=tls.key --dry-run=client -o yaml | kubectl apply -f -`;
  return isPair
    ? command`kubectl -n ${namespace} create secret generic ${secret} --from-file=tls.crt --from-file=tls.key --dry-run=client -o yaml | kubectl apply -f -`
    : command`kubectl -n ${namespace} create secret generic ${secret} --from-file=cert --dry-run=client -o yaml | kubectl apply -f -`;
}
