const keywords = new Set([
  "and",
  "or",
  "unless",
  "bool",
  "offset",
  "by",
  "without",
  "on",
  "ignoring",
  "group_left",
  "group_right",
  "inf",
  "nan",
]);

/** The names of the metrics in a PromQL expression. */
export function metricsIn(expression: string): string[] {
  const bare = expression
    .replaceAll(/"[^"]*"|'[^']*'/g, "")
    .replaceAll(/\{[^}]*\}|\[[^\]]*\]/g, " ")
    .replaceAll(/\b(?:by|without|on|ignoring|group_left|group_right)\s*\([^)]*\)/g, " ");
  const names = [...bare.matchAll(/(?<![\w.])[a-z_:][\w:]*(?!\w)(?!\s*\()/gi)].map(
    ([name]) => name,
  );
  return [...new Set(names)].filter((name) => !keywords.has(name));
}

/** The codes of Ceph's health checks that an expression selects. */
export function healthChecksIn(expression: string): string[] {
  return [...expression.matchAll(/ceph_health_detail\{name=~?"([^"]+)"/g)].flatMap(
    ([, names = ""]) => names.split("|"),
  );
}

/** A query without a filter at its end, such as `> 0`, which may hide all healthy series. */
export const withoutFilter = (query: string) => query.replace(/ > 0$| == 1$/, "");
