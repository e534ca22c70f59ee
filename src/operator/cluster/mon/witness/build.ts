import type { ConfigMap, EnvVar, Volume, VolumeMount } from "../../../../library/kube/index.ts";
import type { BuildContext } from "../../../daemons/pod/context.ts";
import { ownedBy } from "../../../daemons/pod/metadata.ts";
import { notReloaded } from "../../../daemons/pod/not-reloaded.ts";
import { lazyProgram } from "../../../scripts/python-program.ts";
import { names } from "../../for-steps/names.ts";
import script from "./keep-witness.sh";

const program = lazyProgram("witness");

/** The name of the volume that has a file while the witness must not run. */
export const restVolume = "witness-rest";
const restFolder = "/var/lib/ceph/witness-rest";

/** What a mon's Pod needs for its witness. */
interface WitnessParts {
  /** Defines the shell function `keep_witness`. */
  readonly script: string;
  readonly env: readonly EnvVar[];
  readonly volume: Volume;
  readonly mount: VolumeMount;
}

export function witnessParts(): WitnessParts {
  const keyOf = (name: string, key: string) => ({
    configMap: { name, optional: true, items: [{ key, path: name }] },
  });
  return {
    script,
    env: [
      { name: "WITNESS", value: program() },
      { name: "WITNESS_REST", value: restFolder },
    ],
    volume: {
      name: restVolume,
      projected: {
        defaultMode: 0o444,
        sources: [keyOf(names.witnessRest, "reason"), keyOf(names.shutdown, "phase")],
      },
    },
    mount: { name: restVolume, mountPath: restFolder, readOnly: true },
  };
}

/** The ConfigMap that stops the witnesses while it has a reason. The text is for users. */
export function restConfigMap(context: BuildContext, reason: string | undefined): ConfigMap {
  return notReloaded({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: ownedBy(context, names.witnessRest),
    ...(reason === undefined ? {} : { data: { reason } }),
  });
}
