import { isIP, SocketAddress } from "node:net";
import { cephFacts, type OptionFact } from "../ceph-facts.ts";
import { monVersion, refuse, type SimCall } from "./sim-command.ts";

/** Parses the section and mask of a setting; rejects unknown ones. */
export function parseOwner(
  call: SimCall,
  who: string,
): { readonly section: string; readonly mask: string } {
  const isMask = (part: string) => part.includes(":");
  const sections = who.split("/").filter((part) => !isMask(part));
  // a mask alone applies to all daemons
  const [section = "global"] = sections;
  if (sections.length > 1 || !/^(global|(mon|mgr|osd|mds|client)(\..*)?)$/.test(section))
    throw refuse(call, "EINVAL", `unrecognized config target '${who}'`);
  // the class comes after the location
  const masks = who
    .split("/")
    .filter(isMask)
    .sort((a, b) => Number(a.startsWith("class:")) - Number(b.startsWith("class:")));
  return { section, mask: masks.join("/") };
}

/** `config help`; to Ceph, debug levels are texts. */
export function describeOption(
  call: SimCall,
  name: string,
): { readonly name: string; readonly type: string } {
  const option = isOfMissingModule(call, name)
    ? undefined
    : cephFacts(monVersion(call)).option(name);
  if (option === undefined) throw refuse(call, "ENOENT", "");
  return { name, type: option.type === "level" ? "str" : option.type };
}

/** The value as Ceph stores it; rejects unknown options and invalid values. */
export function parseSetting(call: SimCall, name: string, value: string): string {
  const option = isOfMissingModule(call, name)
    ? undefined
    : cephFacts(monVersion(call)).option(name);
  if (option === undefined) {
    if (call.command["force"] === true) return value;
    throw refuse(call, "EINVAL", `unrecognized config option '${name}'`);
  }
  if (option.isElsewhere)
    throw refuse(call, "EINVAL", `${name} is special and cannot be stored by the mon`);
  const parsed = parseValue(option, value);
  // the mons do not check a value that is forced
  if ("why" in parsed && call.command["force"] === true) return value;
  if ("why" in parsed) throw refuse(call, "EINVAL", `error parsing value: ${parsed.why}`);
  return parsed.value;
}

/** The mons know the options of mgr modules only from the active mgr. */
function isOfMissingModule({ state }: SimCall, name: string): boolean {
  const [group, module = ""] = name.split("/");
  return group === "mgr" && state.brokenModules.get(module) === "";
}

type Parsed = { readonly value: string } | { readonly why: string };

function parseValue(option: OptionFact, value: string): Parsed {
  const number = parseNumber(option, value);
  if (number !== undefined)
    return "why" in number ? number : (outOfRange(option, number.value) ?? number);
  const { type, words } = option;
  if (type === "bool") {
    if (/^(true|false)$/i.test(value)) return { value: value.toLowerCase() };
    return /^-?\d+$/.test(value)
      ? { value: String(Number(value) !== 0) }
      : { why: `Expected option value to be integer, got '${value}'` };
  }
  if (words !== undefined)
    return words.includes(value)
      ? { value }
      : { why: `'${value}' is not one of the permitted values: ${words.join(", ")}` };
  if (type === "level") {
    if (!/^\d+(\/\d+)?$/.test(value))
      return { why: "value must take the form N or N/M, where N and M are integers" };
    return { value: value.includes("/") ? value : `${Number(value)}/${Number(value)}` };
  }
  if (type === "addr" || type === "addrvec") return parseAddresses(value);
  return type === "uuid" ? { value: value.toLowerCase() } : parseText(option, value);
}

/** An address gets its protocol, port and nonce; several stand in brackets. */
function parseAddresses(value: string): Parsed {
  if (value === "") return { value };
  const addresses = (value.startsWith("[v") ? value.slice(1, -1).split(",") : [value]).map(
    (each) => {
      const protocol = /^v[12]:/.exec(each)?.[0];
      const text = each.slice(protocol?.length ?? 0).replace(/\/0$/, "");
      const port = isIP(text) === 0 ? /:(\d+)$/.exec(text) : null;
      const host = text.slice(0, port?.index).replaceAll(/[[\]]/g, "");
      const shown =
        isIP(host) === 6
          ? `[${new SocketAddress({ address: host, family: "ipv6" }).address}]`
          : host;
      return isIP(host) === 0 ? undefined : `${protocol ?? "v2:"}${shown}:${port?.[1] ?? 0}/0`;
    },
  );
  if (addresses.includes(undefined)) return { why: "" };
  return { value: addresses.length === 1 ? addresses.join() : `[${addresses.join()}]` };
}

/** Options whose names Ceph stores as a sum of bits. */
const bitsOf: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  rbd_default_features: {
    layering: 1,
    striping: 2,
    "exclusive-lock": 4,
    "object-map": 8,
    "fast-diff": 16,
    "deep-flatten": 32,
    journaling: 64,
    "data-pool": 128,
  },
  rbd_qos_exclude_ops: { read: 1, write: 2, discard: 4, write_same: 8, compare_and_write: 16 },
};

function parseText({ name }: OptionFact, value: string): Parsed {
  if (name === "rbd_default_pool" && value === "") return { value: "rbd" };
  const bits = bitsOf[name];
  if (bits === undefined || /^\d+$/.test(value)) return { value };
  const sum = value
    .split(",")
    .reduce((total, word) => total + (bits[word.trim()] ?? Number.NaN), 0);
  return Number.isNaN(sum) ? { why: "" } : { value: String(sum) };
}

/** Undefined for an option that is not a number. */
function parseNumber({ type }: OptionFact, value: string): Parsed | undefined {
  switch (type) {
    case "int":
    case "uint": {
      if (value === "") return { why: "strict_sistrtoll: value not specified" };
      const [, amount, unit = ""] = /^([-+]?\d+)([KMGTPE]?)$/.exec(value) ?? [];
      if (amount === undefined) return { why: "strict_si_cast: unit prefix not recognized" };
      return type === "uint" && value.startsWith("-")
        ? { why: "strict_sistrtoll: value should not be negative" }
        : { value: String(Number(amount) * 1000 ** " KMGTPE".indexOf(unit || " ")) };
    }
    case "size": {
      const bytes = parseBytes(value);
      return bytes === undefined
        ? { why: `strict_iecstrtoll: unit prefix not recognized in '${value}'` }
        : { value: String(BigInt(bytes)) };
    }
    case "float":
      if (value.trim() === "" || Number.isNaN(Number(value)))
        return { why: `strict_strtod: expected double, got: '${value}'` };
      return { value: Number(value).toFixed(6) };
    case "secs":
    case "millisecs":
      return parseTime(type, value);
    default:
      return undefined;
  }
}

function outOfRange({ type, min, max }: OptionFact, value: string): Parsed | undefined {
  if (type === "secs" || type === "millisecs") return undefined;
  if (min !== undefined && Number(value) < min)
    return { why: `Value '${value}' is below minimum ${min}` };
  return max !== undefined && Number(value) > max
    ? { why: `Value '${value}' exceeds maximum ${max}` }
    : undefined;
}

/** Parses `4Gi`, `4G` and `4096B`, with units of 1024. Undefined if invalid. */
export function parseBytes(value: string): number | undefined {
  const [, amount = "", unit = ""] = /^(\d+)([KMGTPE]?)(i?B?)$/.exec(value) ?? [];
  return amount === "" ? undefined : Number(amount) * 1024 ** " KMGTPE".indexOf(unit || " ");
}

const seconds: readonly (readonly [RegExp, number])[] = [
  [/^(s|secs?|seconds?)$/, 1],
  [/^(m|mins?|minutes?)$/, 60],
  [/^(h|hrs?|hours?)$/, 3600],
  [/^(d|days?)$/, 86_400],
  [/^(w|wks?|weeks?)$/, 604_800],
  [/^(mo|months?)$/, 2_592_000],
  [/^(y|yrs?|years?)$/, 31_536_000],
];

/** Converts `1h 5m` to seconds; returns the reason if invalid. */
export function parseSeconds(value: string): number | { readonly why: string } {
  if (/^\d+$/.test(value)) return Number(value);
  let total = 0;
  let rest = value.trim();
  while (rest !== "") {
    const [all = "", amount = "", unit = ""] = /^(\d+)\s*([a-z]*)\s*/i.exec(rest) ?? [];
    if (amount === "") return { why: "expected digit" };
    const factor = unit === "" ? 1 : seconds.find(([words]) => words.test(unit))?.[1];
    if (factor === undefined) return { why: `unrecogized unit '${unit}'` };
    total += Number(amount) * factor;
    rest = rest.slice(all.length);
  }
  return value.trim() === "" ? { why: "expected digit" } : total;
}

function parseTime(type: "secs" | "millisecs", value: string): Parsed {
  if (type === "millisecs")
    return /^\d/.test(value)
      ? { value: String(Number.parseInt(value, 10)) }
      : { why: "expected digit" };
  const time = parseSeconds(value);
  return typeof time === "number" ? { value: String(time) } : time;
}
