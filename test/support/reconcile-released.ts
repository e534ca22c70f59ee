import { listReleasedBuckets } from "../../src/operator/api/object-bucket-claim/released-bucket.ts";
import { createReleasedReconciler } from "../../src/operator/kinds/object-bucket-claim/released/reconcile.ts";
import type { OperatorDependencies } from "../../src/operator/reconciler/dependencies.ts";

/** One pass for each ObjectBucket that a deleted claim has left. */
export async function reconcileReleased(dependencies: OperatorDependencies): Promise<void> {
  const reconciler = createReleasedReconciler(dependencies);
  for (const { record } of await listReleasedBuckets(dependencies.kube)) {
    const request = { namespace: "", name: record.metadata.name };
    await reconciler.reconcile(request, new AbortController().signal);
  }
}
