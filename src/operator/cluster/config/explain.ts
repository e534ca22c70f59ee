import { isQuotable, withoutValue } from "../../ceph/quote.ts";
import { insecureReclaim, oldClientsCheck } from "./default-options.ts";
import type { WantedOption } from "./wanted-options.ts";

/** A requested option that Ceph does not have. */
export type ConfigProblem =
  /** Ceph refuses the value, for a reason in its own words. */
  | { readonly type: "refused"; readonly option: WantedOption; readonly words: string }
  /** The Secret with the value does not exist, or lacks the key. */
  | {
      readonly type: "noSecret" | "noKey";
      readonly field: string;
      readonly secret: string;
      readonly key: string;
    };

/**
 * All problems as one message. Values from Secrets do not appear in it, and neither do Ceph's words
 * about them.
 */
export function explainConfig(problems: readonly ConfigProblem[]): string {
  const refused = problems.flatMap((problem) =>
    problem.type === "refused" ? [sayRefused(problem)] : [],
  );
  const missing = problems.flatMap((problem) =>
    problem.type === "refused" ? [] : [sayMissing(problem)],
  );
  return [
    ...missing,
    ...(refused.length === 0 ? [] : [`Ceph refuses values of cephConfig: ${refused.join("; ")}`]),
  ].join("; ");
}

/** The remark while old clients keep the operator from forbidding the insecure reclaim. */
export function sayOldClients(): string {
  return `${insecureReclaim} stays true while Ceph reports ${oldClientsCheck}; update the clients that ceph health detail names, or set it in cephConfig.mon`;
}

/** The event for a timer that has the operator's value, and no longer suits the cluster. */
export function sayOutgrown({ section, name, value }: WantedOption): string {
  return `The operator removes its default ${name} = ${Number(value)} from section ${section}, because it does not suit your other settings or the size of the cluster; if you want this value, set it in cephConfig.${section}`;
}

function sayRefused({ option, words }: Extract<ConfigProblem, { type: "refused" }>): string {
  const { section, name, value, secret } = option;
  if (secret !== undefined) return `${section} ${name}, from Secret ${secret}`;
  return `${section} ${name}${isQuotable(name, value) ? ` = "${value}"` : ""}: ${withoutValue(words, option)}`;
}

function sayMissing({
  type,
  field,
  secret,
  key,
}: Exclude<ConfigProblem, { type: "refused" }>): string {
  return type === "noSecret"
    ? `Secret ${secret} for spec.${field} does not exist`
    : `Secret ${secret} has no key "${key}", which spec.${field} names`;
}
