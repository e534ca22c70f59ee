// Makes VitePress read Markdown as GitHub does.
import { slug } from "github-slugger";

/** The only HTML that pages use: comments, line breaks, and the anchors of old addresses. */
const meantAsHtml = /^(?:<!--|<br ?\/?>$|<a (?:id|name)="[^"]+">$|<\/a>$)/;

/** Vue would take `{{ }}` for an expression. */
const withPlainBraces = (html) => html.replaceAll("{", "&#123;");

function keepTextAsText(md) {
  const { rules } = md.renderer;
  const { text, code_inline: code } = rules;
  md.disable(["html_block", "emoji"]);
  rules.text = (...token) => withPlainBraces(text(...token));
  rules.code_inline = (...token) => withPlainBraces(code(...token));
  // Vue would take `<name>` for a component, and show nothing
  rules.html_inline = (tokens, at) => {
    const { content } = tokens[at];
    // VitePress adds an entity as HTML, for the link beside each heading
    const isPlaceholder = content.startsWith("<") && !meantAsHtml.test(content);
    return isPlaceholder ? withPlainBraces(md.utils.escapeHtml(content)) : content;
  };
}

export const markdown = {
  anchor: { slugify: (heading) => slug(heading) },
  // otherwise `{…}` at the end of a line or a cell would vanish
  attrs: { disable: true },
  config: keepTextAsText,
};
