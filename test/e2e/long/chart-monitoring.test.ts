import { expect, test } from "@jest/globals";
import { prometheusRuleDefinition } from "../../support/prometheus-rule-definition.ts";
import { serviceMonitorDefinition } from "../../support/service-monitor-definition.ts";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { chart, helmVersions } from "../support/helm.ts";
import { withHelmBench } from "../support/helm-bench.ts";

const manifest = "manifests/monitoring/operator-rules.yaml";
const release = ["rook-ceph", chart("rook-ceph"), "--create-namespace"];
const values = {
  crds: { enabled: false },
  csi: { installCsiOperator: false },
  monitoring: { enabled: true, operator: { prometheusRuleOverrides: { Missing: { for: "1m" } } } },
};

test.each(helmVersions)(
  "Helm %i creates the operator's alerts once their kinds exist, unless a user has applied them",
  (version) =>
    withHelmBench(version, async ({ helm, kubectl, shell }) => {
      const upgrade = () => helm(["upgrade", "--install", ...release], values);
      const ownedByHelm = async () =>
        (await shell(`kubectl get -f ${manifest} -o yaml`)).match(/release-name: /g)?.length ?? 0;

      const notes = await upgrade();
      expect(notes).toContain("the kinds of the Prometheus Operator are missing");
      expect(notes).toContain("no effect: monitoring.operator.prometheusRuleOverrides.Missing.");

      for (const definition of [serviceMonitorDefinition, prometheusRuleDefinition])
        await kubectl(["create", "--filename=-"], definition);
      await whenCrdsAreEstablished(kubectl);
      await shell(`kubectl apply -f ${manifest}`);
      expect(await upgrade()).toContain("not its own: Service rook-ceph-operator, ServiceMonitor");
      expect(await ownedByHelm()).toBe(0);

      await shell(`kubectl delete -f ${manifest}`);
      await upgrade();
      expect(await ownedByHelm()).toBe(3);

      await shell(`kubectl apply -f ${manifest}`);
      await upgrade();
      expect(await ownedByHelm()).toBe(3);
    }),
);
