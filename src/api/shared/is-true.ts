/** Whether a user's text says yes, in any spelling that Rook accepts: `true`, `t` or `1`, in any letter case. Blanks around it do not count. */
export function isTrue(text: string | null | undefined): boolean {
  return /^(?:true|t|1)$/i.test(text?.trim() ?? "");
}
