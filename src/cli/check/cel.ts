import { fieldsOf } from "../../simkube/index.ts";

type Scope = Readonly<Record<string, unknown>>;
type Expression = (scope: Scope) => unknown;

/** The binary operators, those that bind least first. */
const operators: readonly Readonly<Record<string, (left: unknown, right: unknown) => unknown>>[] = [
  { "||": (a, b) => a === true || b === true },
  { "&&": (a, b) => a === true && b === true },
  { "==": (a, b) => a === b, "!=": (a, b) => a !== b, "<=": (a, b) => Number(a) <= Number(b), ">": (a, b) => Number(a) > Number(b) },
  { "+": (a, b) => Number(a) + Number(b) },
];

const functions: Readonly<Record<string, (value: unknown) => unknown>> = {
  has: (value) => value !== undefined && value !== null,
  size: (value) => (typeof value === "string" ? value.length : Object.keys(value ?? {}).length),
};

/**
 * Whether a value satisfies a CEL rule of the operator's CRDs. It knows only the part of CEL that their rules for a new object use.
 *
 * @throws Error for any other rule; a test gives it all of them
 */
export function satisfies(rule: string, self: unknown): boolean {
  const tokens: string[] = rule.match(/'[^']*'|\w+|[=!<>]=|&&|\|\||\S/g) ?? [];
  const fail = (): never => {
    throw new Error(`cannot evaluate the rule ${rule}`);
  };
  const take = (token: string) => tokens[0] === token && tokens.shift() !== undefined;
  const until = (token: string): Expression => {
    const inner = conditional();
    return take(token) ? inner : fail();
  };
  const conditional = (): Expression => {
    const condition = binary(0);
    if (!take("?")) return condition;
    const [yes, no] = [until(":"), conditional()];
    return (scope) => (condition(scope) === true ? yes : no)(scope);
  };
  const binary = (level: number): Expression => {
    const known = operators[level];
    if (known === undefined) return members(primary());
    const extend = (left: Expression): Expression => {
      const apply = known[tokens[0] ?? ""];
      if (apply === undefined) return left;
      tokens.shift();
      const right = binary(level + 1);
      return extend((scope) => apply(left(scope), right(scope)));
    };
    return extend(binary(level + 1));
  };
  const primary = (): Expression => {
    const token = tokens.shift() ?? fail();
    if (token === "(") return until(")");
    if (/^['\d]/.test(token)) return () => (token.startsWith("'") ? token.slice(1, -1) : Number(token));
    if (token !== "!" && !take("(")) return (scope) => (token in scope ? scope[token] : fail());
    const [apply, argument] =
      token === "!" ? [(value: unknown) => value !== true, members(primary())] : [functions[token] ?? fail(), until(")")];
    return (scope) => apply(argument(scope));
  };
  const members = (of: Expression): Expression => {
    if (!take(".")) return of;
    const name = tokens.shift() ?? fail();
    if (!take("(")) return members((scope) => fieldsOf(of(scope))[name]);
    const [variable = ""] = name === "all" ? tokens.splice(0, 2) : [];
    const argument = until(")");
    if (name === "matches") return (scope) => new RegExp(String(argument(scope)), "u").test(String(of(scope)));
    return name === "all" ? (scope) => elementsOf(of(scope)).every((each) => argument({ ...scope, [variable]: each }) === true) : fail();
  };
  const whole = conditional();
  return tokens.length === 0 ? whole({ self }) === true : fail();
}

const elementsOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : Object.keys(fieldsOf(value)));
