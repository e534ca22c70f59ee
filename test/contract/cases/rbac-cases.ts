import {
  apply,
  type ContractCase,
  create,
  invalid,
  patch,
  refused,
  type Sent,
  taken,
} from "../contract-case.ts";

const group = "rbac.authorization.k8s.io";
const object =
  (kind: string, content: object): Sent =>
  ({ name, namespace }) => ({
    apiVersion: `${group}/v1`,
    kind,
    metadata: kind.startsWith("Cluster") ? { name: `${namespace}-${name}` } : { name, namespace },
    ...content,
  });

const rule = { apiGroups: [""], resources: ["pods"], verbs: ["get"] };
const urls = { nonResourceURLs: ["/healthz"], verbs: ["get"] };
const role = (...rules: object[]) => object("Role", { rules });
const clusterRole = (...rules: object[]) => object("ClusterRole", { rules });

const roleRef = { apiGroup: group, kind: "ClusterRole", name: "view" };
const account = { kind: "ServiceAccount", name: "default" };
const binding = (content: object = {}, kind = "RoleBinding") =>
  object(kind, { roleRef, subjects: [account], ...content });

/** Roles and their bindings. */
export const rbacCases: readonly ContractCase[] = [
  taken("a Role without rules", create(role())),
  taken("a rule for Pods", create(role(rule))),
  refused(
    "a rule with an empty list of resources",
    create(role(rule, { ...rule, resources: [] })),
    invalid("rules[1].resources"),
  ),
  refused(
    "a ClusterRole's rule without resources",
    apply(clusterRole({ ...rule, resources: [] })),
    invalid("rules[0].resources"),
  ),
  refused(
    "a rule that loses its resources",
    patch(role(rule), { rules: [{ ...rule, resources: [] }] }),
    invalid("rules[0].resources"),
  ),
  refused(
    "an empty rule",
    create(role({})),
    invalid("rules[0].apiGroups", "rules[0].resources", "rules[0].verbs"),
  ),
  refused("URLs in a Role", create(role(urls)), invalid("rules[0].nonResourceURLs")),
  refused(
    "URLs and resources in one rule",
    create(clusterRole({ ...rule, ...urls })),
    invalid("rules[0].nonResourceURLs"),
  ),
  taken("a binding of an account in its own namespace", create(binding())),
  taken(
    "a binding without API groups",
    create(
      binding({ roleRef: { kind: "Role", name: "x" }, subjects: [{ kind: "User", name: "x" }] }),
    ),
  ),
  refused(
    "a binding without a role",
    create(binding({ roleRef: {} })),
    invalid("roleRef.kind", "roleRef.name"),
  ),
  refused(
    "a role of another API group",
    create(binding({ roleRef: { ...roleRef, apiGroup: "apps" } })),
    invalid("roleRef.apiGroup"),
  ),
  refused(
    "another role of a binding",
    patch(binding(), { roleRef: { name: "edit" } }),
    invalid("roleRef"),
  ),
  refused(
    "a ClusterRoleBinding of a Role, and of an account without a namespace",
    create(binding({ roleRef: { ...roleRef, kind: "Role" } }, "ClusterRoleBinding")),
    invalid("roleRef.kind", "subjects[0].namespace"),
  ),
  refused(
    "subjects of an unknown kind, without a name, and of the wrong API group",
    create(
      binding({
        subjects: [{ kind: "Pod", name: "x" }, { kind: "Group" }, { ...account, apiGroup: group }],
      }),
    ),
    invalid("subjects[0].kind", "subjects[1].name", "subjects[2].apiGroup"),
  ),
];
