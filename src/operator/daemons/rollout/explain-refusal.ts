import { sayObjects } from "../../text.ts";
import { replicaSetCount } from "../pod/quota-use.ts";
import { rejectionTrouble } from "../trouble/rejection-trouble.ts";
import { limitRangeRefusal } from "../trouble/remedy-for.ts";
import type { SettingFields } from "../trouble/setting-fields.ts";
import type { Trouble } from "../trouble/trouble.ts";
import type { PodRefusal } from "./pod-refusal.ts";

/** The trouble of a Deployment that keeps its template, because its new Pod would be refused. */
export function refusedPodTrouble(refusal: PodRefusal, fields: SettingFields): Trouble {
  const what = "is not updated, because the API server would refuse its new Pod";
  switch (refusal.type) {
    case "quotaPending":
      return {
        what: "is not updated, because a quota may refuse its new Pod",
        since: undefined,
        detail: `Kubernetes has not yet put ResourceQuota ${refusal.quota} into effect`,
        help: "if that takes more than a minute, check that kube-controller-manager runs its quota controller",
      };
    case "quota": {
      const { quota, resource, used, hard } = refusal.limit;
      const useLess =
        resource === replicaSetCount
          ? "delete ReplicaSets that have no Pods"
          : `lower ${fields.resources}`;
      return {
        what,
        since: undefined,
        detail: `ResourceQuota ${quota} has too little ${resource} left (${used} of ${hard} used)`,
        help: `raise that quota, or ${useLess}`,
      };
    }
    case "answer": {
      const { message, limitRanges } = refusal;
      const trouble = { ...rejectionTrouble(message, fields), what };
      if (!limitRangeRefusal.test(message)) return trouble;
      const cause =
        limitRanges.length === 0
          ? "the namespace's LimitRange"
          : `LimitRange ${sayObjects(limitRanges)}`;
      return { ...trouble, help: `change ${cause}, or set ${fields.resources} to fit it` };
    }
  }
}
