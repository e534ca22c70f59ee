import { inNamespace, served } from "./client-handlers.ts";
import { refuse, type SimCall, type SimHandler, type SimHandlers, text } from "./sim-command.ts";

/**
 * What clients do to the objects of NFS servers. An object has no data here, so its lines stand in
 * its omap.
 */
export const nfsHandlers: Readonly<SimHandlers> = {
  "nfs config create": served((objects, call) => {
    const name = inNamespace(call, text(call, "objname"));
    objects.set(name, objects.get(name) ?? []);
    return "";
  }),
  "nfs config exclude": without((call) => `%url "${text(call, "url")}"`),
  "nfs grace remove": without((call) => text(call, "node")),
};

function without(keyOf: (call: SimCall) => string): SimHandler {
  return served((objects, call) => {
    const name = inNamespace(call, text(call, "objname"));
    const found = objects.get(name);
    if (found === undefined) throw refuse(call, "ENOENT", "refused with errno 2");
    objects.set(
      name,
      found.filter((key) => key !== keyOf(call)),
    );
    return "";
  });
}
