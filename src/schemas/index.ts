/**
 * The schemas of Kubernetes' own types. They have an entry point of their own, so that only
 * programs that embed one load them.
 */
export { type KubeType, type KubeTypeName, kubeSchema } from "./kube-schema.ts";
