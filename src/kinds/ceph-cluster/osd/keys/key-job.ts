import { appLabels } from "../../../../daemons/labels.ts";
import type { DaemonContext } from "../../../../daemons/pod/context.ts";
import { ownedBy } from "../../../../daemons/pod/metadata.ts";
import { configVolume, hostFolder, imageEnv, imageOf, keyringVolume, lastMessage, monEnv } from "../../../../daemons/pod/pod-parts.ts";
import type { Job } from "../../../../kube/kinds.ts";
import { escapeReferences } from "../../../../kube/objects/variable-references.ts";
import devicesScript from "../../../../scripts/devices.py";
import neverOpened from "../../../../scripts/never-opened.sh";
import { apps, names, serviceAccounts } from "../../pass/names.ts";
import { podTemplate, settingsOf } from "../../pods/component-settings.ts";
import { placementOf } from "../../pods/placement.ts";
import type { PlacedOsd } from "../../storage/placed-osd.ts";
import compareScript from "../compare-key.py";

/** The name of the Job that compares an OSD's keys. */
export function keyJobName(osd: number): string {
  return `rook-ceph-osd-key-${osd}`;
}

/**
 * The Job that compares the key on an OSD's disk with Ceph's and repairs any difference. It runs on the OSD's node. If `device` contains the
 * OSD, it reads no other; without `device`, it also finds a second disk with the same OSD.
 */
export function keyJob(context: DaemonContext, { id, uuid, hostname }: PlacedOsd, image: string, device?: string): Job {
  const labels = { ...appLabels(apps.osdKey, context.namespace), "ceph-osd-id": String(id) };
  const keyring = keyringVolume(names.adminKeyring, "/etc/ceph/admin-keyring-store/");
  const { resources } = settingsOf(context, "prepareosd");
  const { tolerations } = placementOf(context, "osd");
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: ownedBy(context, keyJobName(id), labels),
    spec: {
      backoffLimit: 0,
      activeDeadlineSeconds: 300,
      template: podTemplate(context, "prepareosd", {
        labels,
        spec: {
          ...(tolerations ? { tolerations } : {}),
          nodeSelector: { "kubernetes.io/hostname": hostname },
          serviceAccountName: serviceAccounts.osd,
          automountServiceAccountToken: false,
          enableServiceLinks: false,
          restartPolicy: "Never",
          // as in the Job that cleans a node: it must end although a disk hangs
          hostPID: true,
          containers: [
            {
              name: "compare",
              ...imageOf(context, image),
              command: ["python3", "-c", `${neverOpened}${devicesScript}\n${compareScript}`],
              env: [
                imageEnv(image),
                { name: "WANTED", value: escapeReferences(JSON.stringify({ fsid: context.fsid, node: hostname, osd: id, uuid, device })) },
                ...monEnv,
                { name: "CEPH_ARGS", value: "--mon-host $(ROOK_CEPH_MON_HOST)" },
              ],
              ...lastMessage,
              securityContext: { privileged: true, runAsUser: 0, readOnlyRootFilesystem: false },
              volumeMounts: [
                { name: "rook-config-override", mountPath: "/etc/ceph", readOnly: true },
                keyring.mount,
                { name: "devices", mountPath: "/dev" },
                { name: "udev", mountPath: "/run/udev", readOnly: true },
              ],
              ...(resources ? { resources } : {}),
            },
          ],
          volumes: [configVolume, keyring.volume, hostFolder("devices", "/dev"), hostFolder("udev", "/run/udev")],
        },
      }),
    },
  };
}
