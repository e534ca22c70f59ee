import { expect, test } from "@jest/globals";
import { ConfigMap, Deployment, Job } from "../../src/library/kube/kinds.ts";
import type { ContractObjects } from "./contract-objects.ts";
import { failure } from "./failure.ts";

/** Invalid objects, which Kubernetes refuses, within a `describe` that has opened the subject. */
export function refusalsContract({ configMap, deployment, key, subject }: ContractObjects): void {
  test("a Deployment's selector and a Job's template are immutable", async () => {
    const { kube } = subject();
    const where = key("fixed");
    await kube.create(Deployment, deployment(where));
    const other = {
      spec: {
        selector: { matchLabels: { app: "other" } },
        template: { metadata: { labels: { app: "other" } } },
      },
    };
    expect(await failure(kube.mergePatch(Deployment, where, other))).toBe("invalid");

    await kube.create(Job, {
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: where,
      spec: {
        suspend: true,
        template: {
          spec: { restartPolicy: "Never", containers: [{ name: "main", image: "none:none" }] },
        },
      },
    });
    const image = {
      spec: { template: { spec: { containers: [{ name: "main", image: "other:none" }] } } },
    };
    expect(await failure(kube.mergePatch(Job, where, image))).toBe("invalid");

    // a suspended Job that has never started may still get another node
    const nodeSelector = { "kubernetes.io/hostname": "other" };
    const moved = await kube.mergePatch(Job, where, {
      spec: { template: { spec: { nodeSelector } } },
    });
    expect(moved.spec?.template.spec?.nodeSelector).toEqual(nodeSelector);
  });

  test("a Deployment's selector must match the labels of its template", async () => {
    const { kube } = subject();
    const where = key("mismatch");
    const made = deployment(where);
    expect(
      await failure(
        kube.create(Deployment, {
          ...made,
          spec: { ...made.spec, selector: { matchLabels: { app: "other" } } } as never,
        }),
      ),
    ).toBe("invalid");
  });

  test("Kubernetes refuses an invalid name", async () => {
    const { kube } = subject();
    expect(await failure(kube.create(ConfigMap, configMap({ name: "Not_A_Name" })))).toBe(
      "invalid",
    );
  });
}
