import { isKubeError, Lease } from "../../../library/kube/index.ts";
import { microTime } from "../../../library/runtime/index.ts";
import { names } from "../../../operator/daemons/names.ts";
import { RecoveryError, type RecoveryTools } from "./recovery.ts";

const renewMs = 5000;
const expiryMs = 20_000;

/** The right of one run to work in a namespace. */
export interface OnlyRun {
  /**
   * Renews it. Resolves to false if another run has taken it while this one was cut off or
   * suspended.
   */
  readonly isHeld: () => Promise<boolean>;
  readonly release: () => Promise<void>;
}

/**
 * Takes the Lease of recoveries. It is named by its uid, so a run takes that of a killed one by
 * creating it again.
 *
 * @throws RecoveryError while another run renews it
 */
export async function becomeOnlyRun(
  { kube, clock, say, signal }: RecoveryTools,
  namespace: string,
): Promise<OnlyRun> {
  const key = { namespace, name: names.recovery };
  const refuse = (error: unknown): never => {
    if (!isKubeError(error, "conflict", "alreadyExists")) throw error;
    throw new RecoveryError(
      `another jackdaw recover is running (Lease ${key.name}); let it finish, or end it and run the command again`,
    );
  };
  const former = await kube.get(Lease, key);
  if (former !== undefined) {
    say("Waiting whether an earlier run is still alive …");
    await clock.sleep(expiryMs, signal);
    await kube
      .delete(Lease, key, {
        uid: former.metadata.uid,
        resourceVersion: former.metadata.resourceVersion,
      })
      .catch(refuse);
  }
  const { uid } = (
    await kube
      .create(Lease, { apiVersion: Lease.apiVersion, kind: Lease.kind, metadata: key })
      .catch(refuse)
  ).metadata;

  const isHeld = async () => {
    if ((await kube.get(Lease, key))?.metadata.uid !== uid) return false;
    await kube.mergePatch(Lease, key, { spec: { renewTime: microTime(clock.now()) } });
    return true;
  };
  let cancel: () => void;
  const renewLater = () => {
    cancel = clock.after(renewMs, () => {
      renewLater();
      // each step checks the Lease itself, and fails if Kubernetes does not answer
      isHeld().catch(() => {});
    });
  };
  renewLater();
  const release = async () => {
    cancel();
    // a failure here must not hide the result of the run, and the next one takes a Lease that is
    // left
    await kube
      .delete(Lease, key, { uid })
      .catch((error: unknown) => (isKubeError(error) ? false : Promise.reject(error)));
  };
  return { isHeld, release };
}
