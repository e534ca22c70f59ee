import type { LifecycleRule } from "../../api/object-bucket-claim/documents.ts";
import type { Gateway } from "../../ceph/gateway/gateway.ts";
import { getLifecycle, removeLifecycle, setLifecycle } from "../../ceph/gateway/lifecycle.ts";
import { element, textOf, type XmlElement } from "../../ceph/gateway/xml.ts";
import { gate, nothing } from "../../reconcile/deletion/gate.ts";
import { blocked, done, notYet, recheck, type StepOutcome } from "../../reconcile/pass/outcome.ts";
import type { Act } from "../../reconcile/pass/pass.ts";
import { explainClaim } from "./explain.ts";

/**
 * Gives the bucket of `owner` the valid lifecycle in `json`, or none if that is undefined. RGW
 * drops the conditions that it does not know, and then expires more objects. So each new or changed
 * rule is written disabled, and is enabled only once RGW shows it unchanged.
 *
 * @throws CephError if RGW refuses the rules
 */
export async function ensureLifecycle(
  act: Pick<Act, "ceph" | "record">,
  { name: bucket, owner }: { readonly name: string; readonly owner: Gateway },
  json: string | undefined,
): Promise<StepOutcome<string>> {
  const wanted = json === undefined ? [] : await rulesIn(json);
  let shown = await getLifecycle(act.ceph, owner, bucket);
  if (areSame(wanted, shown)) return done;
  if (wanted.length === 0) return removeLifecycle(act.ceph, owner, bucket).then(() => done);

  const permit = await gate(act, {
    what: `replace the lifecycle rules of bucket ${bucket}, and enable each once RGW shows it unchanged`,
    request: { yes: "spec.additionalConfig.bucketLifecycle has these rules" },
    ownership: { yes: "the bucket belongs to the claim's user" },
    contents: nothing,
  });
  if (permit.state !== "permitted") return permit;
  let written: readonly XmlElement[] = shown;
  // disable, enable, and disable again if the request that enabled a rule has reached an older RGW
  for (let round = 0; round < 3; round += 1) {
    const next = safeRules(wanted, shown);
    if (areSame(next, written)) break;
    await setLifecycle(permit, owner, bucket, next);
    [written, shown] = [next, await getLifecycle(act.ceph, owner, bucket)];
  }
  if (areSame(wanted, shown)) return done;
  const [change] = wanted.flatMap((rule) => changeOf(rule, shown));
  return change === undefined
    ? notYet
    : blocked("BucketRefused", explainClaim({ type: "ruleChanged", ...change }), recheck.refusal);
}

async function rulesIn(json: string): Promise<XmlElement[]> {
  const { parseDocument } = await import("../../api/object-bucket-claim/documents.ts");
  return parseDocument("bucketLifecycle", json).Rules.map(ruleElement);
}

/**
 * The rule as S3 takes it. All conditions go to one place, because RGW ignores those beside
 * `Filter` and beside `And`.
 */
function ruleElement(
  { ID, Status, Prefix, Filter = {}, ...actions }: LifecycleRule,
  index: number,
): XmlElement {
  const { And = {}, ...outer } = Filter;
  const places = [outer, And];
  const conditions = [
    ...fieldElements({ Prefix: Prefix || outer.Prefix || And.Prefix || undefined }),
    ...places.flatMap(({ Prefix: _prefix, ArchiveZone, ...others }) =>
      fieldElements({ ...others, ArchiveZone: ArchiveZone === undefined ? undefined : "" }),
    ),
  ];
  const filter = conditions.length > 1 ? [element("And", conditions)] : conditions;
  return element("Rule", [
    // RGW would invent one, and the rule would differ in each pass
    element("ID", ID || `rule-${index + 1}`),
    filter.length > 0 ? element("Filter", filter) : element("Prefix", ""),
    element("Status", Status),
    ...fieldElements(actions),
  ]);
}

/**
 * The list `Tags` is a sequence of `Tag`, and so on. RGW refuses a flag that is false beside other
 * fields, and an action without fields.
 */
function fieldElements(fields: object): XmlElement[] {
  return Object.entries(fields).flatMap(
    ([name, value]: [string, string | number | boolean | object | undefined]) => {
      if (
        value === undefined ||
        (name === "ExpiredObjectDeleteMarker" && value !== true && value !== "true")
      )
        return [];
      if (Array.isArray(value))
        return value.flatMap((item: object) => fieldElements({ [name.replace(/s$/, "")]: item }));
      if (typeof value !== "object") return [element(name, String(value))];
      const children = fieldElements(value);
      return children.length === 0 ? [] : [element(name, children)];
    },
  );
}

/**
 * The conditions and actions of a rule, with its ID. RGW rearranges filters, and shows an empty
 * prefix for a rule without any.
 */
function partsOf({ children }: XmlElement): XmlElement[] {
  return children.flatMap((child) => {
    if (child.name === "Filter" || child.name === "And") return partsOf(child);
    return child.name === "Status" || (child.name === "Prefix" && child.text === "") ? [] : [child];
  });
}

/** Equal for trees that differ only in the order of their elements. */
function treeKey({ name, text, children }: XmlElement): string {
  return `${name}(${JSON.stringify(text)}${children.map(treeKey).sort().join()})`;
}

/** Equal for rules that do the same once they are enabled. */
const meaningOf = (rule: XmlElement) => treeKey(element("Rule", partsOf(rule)));

function areSame(left: readonly XmlElement[], right: readonly XmlElement[]): boolean {
  const keyOf = (rules: readonly XmlElement[]) =>
    rules.map((rule) => textOf(rule, "Status") + meaningOf(rule)).sort();
  return keyOf(left).join() === keyOf(right).join();
}

/** The wanted rules, with all disabled that RGW does not show yet. */
function safeRules(wanted: readonly XmlElement[], shown: readonly XmlElement[]): XmlElement[] {
  const stored = new Set(shown.map(meaningOf));
  const disabled = (child: XmlElement) =>
    child.name === "Status" ? element("Status", "Disabled") : child;
  return wanted.map((rule) =>
    stored.has(meaningOf(rule)) ? rule : element("Rule", rule.children.map(disabled)),
  );
}

/**
 * The elements that RGW has lost of a rule that it keeps disabled; empty if it has lost none, or if
 * the write had no effect, as in a plan.
 */
function changeOf(
  rule: XmlElement,
  shown: readonly XmlElement[],
): { rule: string; lost: string[] }[] {
  const id = textOf(rule, "ID");
  const stored = shown.find(
    (each) => textOf(each, "ID") === id && textOf(each, "Status") === "Disabled",
  );
  if (stored === undefined || meaningOf(stored) === meaningOf(rule)) return [];
  const leavesOf = (part: XmlElement): XmlElement[] =>
    part.children.length === 0 ? [part] : part.children.flatMap(leavesOf);
  const kept = new Set(partsOf(stored).flatMap(leavesOf).map(treeKey));
  const lost = partsOf(rule)
    .flatMap(leavesOf)
    .filter((leaf) => !kept.has(treeKey(leaf)));
  return [{ rule: id, lost: [...new Set(lost.map(({ name }) => name))] }];
}
