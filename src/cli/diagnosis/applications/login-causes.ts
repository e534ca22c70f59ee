// Why the driver cannot log in, or may not do its work: the Secret, the user, the key or the caps.

import { typeOf } from "../../../operator/csi/observe/volumes.ts";
import { advise, command } from "../../../operator/daemons/trouble/advice.ts";
import type { Observed } from "../observe.ts";
import { type Cause, parametersOf, secretIn, showSource, usualSecret } from "./cause.ts";
import { secretFor } from "./logins.ts";
import type { Wait } from "./waits.ts";

const loginOf = ({ applications }: Observed, wait: Wait) =>
  applications.logins.get(secretFor(wait) ?? "");

/** The first flaw of the Secret of a wait, or of its user. */
export function loginCause(seen: Observed, wait: Wait): Cause | undefined {
  const login = loginOf(seen, wait);
  if (login === undefined) return undefined;
  const secret = secretIn(wait);
  const lacking = (because: string, words: string): Cause => ({
    code: "SecretMissing",
    link: "Class",
    because,
    help: [advise(words)],
  });
  const refused = (because: string, words: string): Cause => ({
    code: "KeyRefused",
    link: "Client",
    because,
    help: [advise(words)],
  });
  const usual = `${seen.namespace}/${usualSecret(wait.driver, wait.stage === "mount" ? "node" : "provisioner")}`;
  if (login.state === "missing")
    return lacking(
      `${secret} does not exist`,
      `a volume keeps the name from its creation: create that Secret with the data of ${usual}`,
    );
  if (login.state === "swapped")
    return refused(
      `the user in ${secret} looks like a key`,
      "the name and the key may be swapped: correct them",
    );
  const takesAdmin = typeOf(wait.driver) !== "rbd" && parametersOf(wait)["staticVolume"] !== "true";
  if (!("id" in login) || (login.hasAdminFields && !takesAdmin))
    return lacking(
      `${secret} does not have userID or userKey`,
      "add both: the name of a user of Ceph without client., and its key",
    );
  const id = JSON.stringify(login.id);
  const user = `client.${login.id}`;
  if (login.id.startsWith("client.") && login.state !== "valid")
    return refused(
      `${secret} has the user ${id}, and the driver adds "client." by itself`,
      "remove client. from the name in the Secret",
    );
  if (login.state === "unknownUser")
    return refused(
      `${secret} has the user ${id}, which Ceph does not have`,
      "correct the name; the Secret may be of an earlier cluster",
    );
  if (login.state === "wrongKey")
    return refused(
      `the key in ${secret} is not that of ${user}`,
      "put the user's present key there; it may be of an earlier cluster",
    );
  return undefined;
}

/** Ceph has refused something, and no flaw is certain. */
export function refusedCause(seen: Observed, wait: Wait): Cause {
  const login = loginOf(seen, wait);
  const common = { code: "KeyRefused", link: "Client" } as const;
  if (login?.state === "valid") {
    const caps = Object.entries(login.caps ?? {}).map(([type, cap]) => `${type} "${cap}"`);
    const help = [
      advise(
        `extend them as Ceph-CSI asks, for this pool or file system. They are: ${caps.join(", ") || "none"}`,
      ),
    ];
    return {
      ...common,
      because: `the caps of client.${login.id} do not allow it; the key in ${secretIn(wait)} is right`,
      help,
    };
  }
  const words =
    "the Secret must have the user's present key, and the user's caps must cover the pool. To see the Secret's name";
  return {
    ...common,
    because: `Ceph refuses the user in ${secretIn(wait)}, or what it asks for`,
    help: [advise(words, showSource(wait))],
  };
}

/** The driver has got no user and key, and no flaw of a Secret is known. */
export function unnamedCause({ namespace }: Observed, wait: Wait): Cause {
  const { stage, volume, storageClass, driver } = wait;
  const common = { code: "SecretMissing", link: "Class" } as const;
  const name = usualSecret(driver, stage === "mount" ? "node" : "provisioner");
  const use =
    stage === "mount" ? "node-stage" : stage === "resize" ? "controller-expand" : "provisioner";
  const isNamed =
    secretFor(wait) !== undefined ||
    (stage === "create" && storageClass?.parameters?.[`csi.storage.k8s.io/${use}-secret-name`]);
  const ofClass = `a class needs csi.storage.k8s.io/${use}-secret-name, usually ${name}, and its -namespace`;
  const show = advise(`${ofClass}; a volume keeps the names from its creation`, showSource(wait));
  if (isNamed || stage === "delete")
    return {
      ...common,
      because: `the driver gets no user and key from ${secretIn(wait)}`,
      help: [show],
    };
  const patch = JSON.stringify({
    spec: { csi: { controllerExpandSecretRef: { name, namespace } } },
  });
  const add = advise(
    `${ofClass}. To add them to this volume`,
    command`kubectl patch pv ${volume?.metadata.name} --type=merge -p ${patch}`,
  );
  const because = `its ${volume ? "PersistentVolume" : "StorageClass"} specifies no Secret for ${use}`;
  return { ...common, because, help: [stage === "resize" ? add : show] };
}
