// Draws the text of a terminal as SVG.
const letterWidth = 7.25;
const lineHeight = 17;
const margin = 14;
/** Seconds for which the last lines of an animation stay. */
const rest = 10;
/** The colors of the terminal's codes: red, green, yellow, blue, magenta, cyan and gray. */
const colors = {
  31: "#ff7b72",
  32: "#7ee787",
  33: "#e3b341",
  34: "#79c0ff",
  35: "#d2a8ff",
  36: "#56d4dd",
  90: "#8b949e",
};

const escape = (text) =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");

/** One line, with the colors and the weights that its escape codes ask for. */
function drawLine(line, index) {
  const [start, ...styled] = line.split("\u001b[");
  let color = "";
  let weight = "";
  const spans = styled.map((part) => {
    const [, code, text] = /^(\d+)m(.*)$/.exec(part);
    if (code === "1") weight = ' font-weight="bold"';
    else if (code === "2") weight = ' fill-opacity="0.6"';
    else if (code === "22") weight = "";
    else if (code === "39") color = "";
    else if (code in colors) color = ` fill="${colors[code]}"`;
    else throw new Error(`the picture has no style for the escape code ${code}`);
    const isPlain = text === "" || color + weight === "";
    return isPlain ? escape(text) : `<tspan${color}${weight}>${escape(text)}</tspan>`;
  });
  const y = (index + 1) * lineHeight;
  return `<text y="${y}" xml:space="preserve">${escape(start)}${spans.join("")}</text>`;
}

function drawWindow({ title, columns, rows }, content) {
  const width = columns * letterWidth + 2 * margin;
  const height = rows * lineHeight + 2 * margin;
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${Math.round(width * 1.15)}" viewBox="0 0 ${width} ${height}" font-family="ui-monospace, Menlo, Consolas, monospace" font-size="12" fill="#c9d1d9">
<title>${title}</title>
<clipPath id="window"><rect width="${width}" height="${rows * lineHeight + 5}"/></clipPath>
<rect width="${width}" height="${height}" rx="8" fill="#0d1117"/>
<g transform="translate(${margin} ${margin})" clip-path="url(#window)">
${content}
</g>
</svg>
`;
}

/** A picture of all `lines`. */
export function drawScreen({ title, columns }, lines) {
  return drawWindow({ title, columns, rows: lines.length }, lines.map(drawLine).join("\n"));
}

/**
 * An animation in which each line's `text` appears `at` its second, and older lines scroll away.
 */
export function drawAnimation({ title, columns, rows }, lines) {
  const total = lines.at(-1).at + rest;
  const times = lines.map(({ at }) => (at / total).toFixed(5));
  // the newest line is the last one in sight; what does not animate shows the end
  const offsets = lines.map((_, index) => `0 ${Math.min(0, (rows - index - 1) * lineHeight)}`);
  const shown = lines.map((_, index) => (index + 1) * lineHeight + 5);
  const animate = (what, values) =>
    `${what} dur="${total}s" repeatCount="indefinite" calcMode="discrete" keyTimes="${times.join(";")}" values="${values.join(";")}"/>`;
  return drawWindow(
    { title, columns, rows },
    `<clipPath id="said"><rect width="100%" height="${shown.at(-1)}">${animate('<animate attributeName="height"', shown)}</rect></clipPath>
<g transform="translate(${offsets.at(-1)})">${animate('<animateTransform attributeName="transform" type="translate"', offsets)}<g clip-path="url(#said)">
${lines.map(({ text }, index) => drawLine(text, index)).join("\n")}
</g></g>`,
  );
}
