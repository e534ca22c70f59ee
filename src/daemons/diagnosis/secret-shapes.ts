// Keys and passwords in texts of which nothing else is known, such as logs.

/** What stands in place of a value that is not shown. */
export const withheld = "[withheld]";

/**
 * The end of a name such as `password`, up to its value; also in quoted JSON, and in Ceph's
 * commands in its audit log. What follows the name of a volume or a missing key in the kubelet's
 * events is no value.
 */
const name =
  /(?:password|passwd|passphrase|bindpw|secret|token|credentials?|key|(?:key|secret|role)[_-]?id|\bval(?:ue)?(?=\\?"))(?<!for volume "[\w.-]{1,253}|non-existent \w{6} key)\\?["']?[^\S\n]*[:=][^\S\n]*/
    .source;
const quoted = /\\".*?\\"|"(?:[^"\\\n]|\\.)*\\?"|'[^'\n]*'[^\s,;]*/.source;

/** Texts that look like a secret. The first group of a pattern stays. */
const shapes: readonly RegExp[] = [
  /(-----BEGIN [A-Z ]*PRIVATE KEY-----)[\s\S]*?(?=-----END|$)/g,
  // a URL's user and password, and the values of a query
  /(:\/\/)[^\s"]{1,500}(?=@)/g,
  /([?&][\w.-]{1,50}=)[^\s&"']+/g,
  /((?:authorization|x-auth-key|cookie)\\?["']?\s*[:=] ?|\bbearer ).+/gi,
  // the password in a database's address of Go, which has no scheme
  /(\w:)[^\s"]{1,200}(?=@(?:tcp|unix)\()/g,
  // a password may have commas, so a value without quotes ends only at white space, or at the next
  // such name; `--key=tls.key` of kubectl names a file
  new RegExp(
    String.raw`(${name})(?!tls\.key(?:\s|$))(?:${quoted}|\S(?:(?![,;][\w"'\\.-]{0,40}${name})\S)*)`,
    "gi",
  ),
  /(--[\w-]{0,40}(?:password|passphrase|secret|token|key) )[^\s-]\S*/gi,
  // Ceph's commands take a value as the word after an option, a key or a user
  /((?:[a-z]_(?:password|passwd|passphrase|bindpw|secret|token|(?:secret|access|api)_key)|config-key (?:set|put) \S{1,200}|ac-user-(?:create|set-password\S{0,5}) \S{1,200}|dashboard set-[\w-]{0,40}(?:password|key)) +)(?!-i\b|[:=])(?:"[^"\n]*"|'[^'\n]*'|\S+)/gi,
  // keys of Ceph, JSON web tokens, tokens of Vault, keys of backups, access keys of S3, which are
  // as long as the id of an account, and padded base64
  /()(?:A[Qg][A-D][A-Za-z0-9+/]{35,}={0,2}|eyJ[\w.=+/-]{16,}|\b(?:hv[sbr]|s)\.[\w-]{24,}|AGE-SECRET-KEY-[\w-]+|\b(?!RGW\d{17})(?=[A-Z]*\d)(?=\d*[A-Z])[A-Z\d]{20}\b|(?<![A-Za-z0-9+/])[A-Za-z0-9+/]{38,}={1,2})/g,
];

/** Random base64 has all three kinds of characters, unlike digests, paths and names. */
const isRandom = (text: string) => /[a-z]/.test(text) && /[A-Z]/.test(text) && /\d/.test(text);

/** The text without all that looks like a secret. */
export function withoutSecrets(text: string): string {
  return shapes
    .reduce((rest, shape) => rest.replaceAll(shape, `$1${withheld}`), text)
    .replaceAll(/[A-Za-z0-9+/]{32,}={0,2}/g, (run) => (isRandom(run) ? withheld : run));
}
