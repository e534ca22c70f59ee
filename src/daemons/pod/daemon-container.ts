import type { Container, Deployment, Job, Pod } from "../../kube/index.ts";

/**
 * The container that runs Ceph. Its name is the daemon's type; other clients may have inserted
 * containers before it.
 */
export function daemonContainer(object: Deployment | Job | Pod): Container | undefined {
  const { spec } = object;
  const containers =
    (spec !== undefined && "template" in spec
      ? spec.template.spec?.containers
      : spec?.containers) ?? [];
  const type = object.metadata.labels?.["ceph_daemon_type"];
  return containers.find(({ name }) => name === type) ?? containers[0];
}
