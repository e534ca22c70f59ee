import { isOversized } from "../pod/oversized.ts";
import { remedyForRefusal } from "./remedy-for.ts";
import type { SettingFields } from "./setting-fields.ts";
import type { Trouble } from "./trouble.ts";

/**
 * The trouble of an object that the API server rejects with this message. `fields` configure its
 * Pod, if it has one.
 */
export function rejectionTrouble(
  message: string,
  fields?: Pick<SettingFields, "resources">,
): Trouble {
  if (isOversized(message))
    return {
      what: "would not start",
      since: undefined,
      detail: message,
      help: "shorten the field of the spec from which it comes",
    };
  const isAboutResources = /\.resources\.(limits|requests)/.test(message);
  return {
    what: "is refused by the API server",
    since: undefined,
    // without the object's own name, so that objects with the same trouble share a sentence
    detail: message.replace(/^\S+ "[^"]*" is (invalid|forbidden): /, ""),
    help:
      isAboutResources && fields !== undefined
        ? `correct ${fields.resources}`
        : (remedyForRefusal(message) ?? "fix this error; the operator retries"),
  };
}
