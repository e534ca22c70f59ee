import { appendFile, mkdir, readFile } from "node:fs/promises";
import { dirname } from "node:path";

/** The user that the operator is, when it runs in the cluster. */
export const operatorUser = "system:serviceaccount:rook-ceph:rook-ceph-system";

/**
 * The only namespace in which a test may withhold a role from the operator: `rights.test.ts` fails
 * on a refusal in any other.
 */
export const withoutRights = "rook-ceph-second";

/** One sort of request that an operator made: what, where, and whether it had the right to. */
export interface AskedRight {
  /** `patch` */
  readonly verb: string;
  /** `apps/deployments`, `ceph.rook.io/cephclusters/status` or `secrets` */
  readonly resource: string;
  /** Empty: in the whole cluster. */
  readonly namespace: string;
  /**
   * Answered 403 by the authorizer; what a quota or the end of a namespace forbids does not count.
   */
  readonly isRefused: boolean;
}

interface AuditLine {
  verb: string;
  user: { username: string };
  objectRef?: { resource?: string; subresource?: string; namespace?: string; apiGroup?: string };
  responseStatus?: { code?: number };
  annotations?: Readonly<Record<string, string>>;
}

/**
 * Every sort of request of the operator that an audit log tells of, each once; none where there is
 * no log.
 */
export async function rightsIn(auditLog: string): Promise<AskedRight[]> {
  const sorts = new Map<string, AskedRight>();
  const text = await readFile(auditLog, "utf8").catch(() => "");
  for (const line of text.split("\n")) {
    // the last one may be half written
    if (!line.endsWith("}") || !line.includes(operatorUser)) continue;
    const { verb, user, objectRef, responseStatus, annotations } = JSON.parse(line) as AuditLine;
    if (user.username !== operatorUser || objectRef?.resource === undefined) continue;
    const code = responseStatus?.code;
    const asked: AskedRight = {
      verb,
      resource: [objectRef.apiGroup, objectRef.resource, objectRef.subresource]
        .filter((part) => part !== undefined && part !== "")
        .join("/"),
      namespace: objectRef.namespace ?? "",
      isRefused: code === 403 && annotations?.["authorization.k8s.io/decision"] !== "allow",
    };
    // an apply that makes an object needs the right to create it, too
    for (const each of verb === "patch" && code === 201
      ? [asked, { ...asked, verb: "create" }]
      : [asked])
      sorts.set(JSON.stringify(each), each);
  }
  return [...sorts.values()];
}

/** Adds what an audit log tells of to a file that outlasts it. */
export async function keepAudit(auditLog: string, kept: string): Promise<void> {
  const rights = await rightsIn(auditLog);
  if (rights.length === 0) return;
  await mkdir(dirname(kept), { recursive: true });
  await appendFile(kept, rights.map((asked) => `${JSON.stringify(asked)}\n`).join(""));
}

/** What was kept so far. */
export async function keptRights(kept: string): Promise<AskedRight[]> {
  const text = await readFile(kept, "utf8").catch(() => "");
  return text
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => JSON.parse(line) as AskedRight);
}
