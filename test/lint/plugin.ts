import { disableReason } from "./disable-reason.ts";
import { emptyIdentity } from "./empty-identity.ts";
import { examples } from "./examples.ts";
import { foldedLines } from "./folded-lines.ts";
import { layers } from "./layers.ts";
import { longFunctions } from "./long-functions.ts";
import { moduleState } from "./module-state.ts";

// oxlint-disable-next-line import/no-default-export -- oxlint loads a plugin by its default export
export default {
  meta: { name: "jackdaw" },
  rules: {
    "disable-reason": disableReason,
    "empty-identity": emptyIdentity,
    examples,
    "folded-lines": foldedLines,
    layers,
    "long-functions": longFunctions,
    "module-state": moduleState,
  },
};
