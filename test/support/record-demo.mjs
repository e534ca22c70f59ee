// Records `make demo` as an animated SVG: record-demo OUTPUT. Each line appears as long after the
// one before it as it did.
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { promisify } from "node:util";

const columns = 118;
const rows = 22;
const letterWidth = 7.25;
const lineHeight = 17;
const margin = 14;
/** Seconds for which the last lines stay. */
const rest = 5;
const colours = { cluster: "#7ee787", event: "#d2a8ff", user: "#ffa657" };

const escape = (text) =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
const cut = (text) => (text.length > columns ? `${text.slice(0, columns - 1)}…` : text);

const { stdout } = await promisify(execFile)("node", ["dist/main.mjs", "demo", "--once"]);
const heard = stdout.split("\n").flatMap((line) => {
  const [, seconds, who] = /^ *([\d.]+)s {2}(\w+)/.exec(line) ?? [];
  return seconds === undefined ? [] : [{ at: Number(seconds), who, text: cut(line) }];
});
const lines = [{ at: 0, who: "user", text: "$ make demo" }, ...heard];
const total = (lines.at(-1)?.at ?? 0) + rest;

const width = columns * letterWidth + 2 * margin;
const height = rows * lineHeight + 2 * margin;
const texts = lines.map(({ who, text }, index) => {
  const fill = colours[who] === undefined ? "" : ` fill="${colours[who]}"`;
  return `<text y="${(index + 1) * lineHeight}"${fill} xml:space="preserve">${escape(text)}</text>`;
});
// the newest line is the last one in sight; what does not animate shows the end
const offsets = lines.map((_, index) => `0 ${Math.min(0, (rows - index - 1) * lineHeight)}`);
const times = lines.map(({ at }) => (at / total).toFixed(5));
const shown = lines.map((_, index) => (index + 1) * lineHeight + 5);
const animate = (what, values) =>
  `${what} dur="${total}s" repeatCount="indefinite" calcMode="discrete" keyTimes="${times.join(";")}" values="${values.join(";")}"/>`;

await writeFile(
  process.argv[2],
  `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" font-family="ui-monospace, Menlo, Consolas, monospace" font-size="12" fill="#c9d1d9">
<title>make demo: the operator starts a Ceph cluster on a simulated Kubernetes, and updates it</title>
<clipPath id="window"><rect width="${width}" height="${rows * lineHeight + 5}"/></clipPath>
<clipPath id="said"><rect width="${width}" height="${shown.at(-1)}">${animate('<animate attributeName="height"', shown)}</rect></clipPath>
<rect width="${width}" height="${height}" rx="8" fill="#0d1117"/>
<g transform="translate(${margin} ${margin})" clip-path="url(#window)"><g transform="translate(${offsets.at(-1)})">${animate('<animateTransform attributeName="transform" type="translate"', offsets)}<g clip-path="url(#said)">
${texts.join("\n")}
</g></g></g>
</svg>
`,
);
