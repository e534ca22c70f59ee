import type { NormalizedClusterSpec } from "../../../api/ceph-cluster/defaults.ts";
import { appOf } from "../../../daemons/labels.ts";
import type { Deployment } from "../../../kube/index.ts";
import { apps } from "../pass/names.ts";
import type { World } from "../pass/world.ts";

/**
 * The spec in which the dashboard keeps a port below 1024 that its mgrs already have. Some nodes
 * and container runtimes let every user bind such a port, and clients may rely on it there. The
 * mgrs leave that port only once Ceph reports that the dashboard could not bind it.
 */
export function withPresentDashboardPort({
  context: { spec },
  deployments,
  ceph,
}: Pick<World, "context" | "deployments" | "ceph">): NormalizedClusterSpec {
  const { port, mgrPort } = spec.dashboard;
  if (port === mgrPort) return spec;
  const mgrs = deployments.filter((each) => appOf(each) === apps.mgr);
  const isPresent = mgrs.length > 0 && mgrs.every((each) => dashboardPortOf(each) === port);
  const failure = ceph?.status.health.checks["MGR_MODULE_ERROR"]?.summary.message ?? "";
  const isDenied = /^Module 'dashboard' has failed: .*Permission denied/s.test(failure);
  return isPresent && !isDenied
    ? { ...spec, dashboard: { ...spec.dashboard, mgrPort: port } }
    : spec;
}

function dashboardPortOf({ spec }: Deployment): number | undefined {
  const ports = spec?.template.spec?.containers.flatMap((container) => container.ports ?? []);
  return ports?.find(({ name }) => name === "dashboard")?.containerPort;
}
