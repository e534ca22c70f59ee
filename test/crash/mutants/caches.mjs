/**
 * What is believed though it is old, remembered though it is nowhere, or read from what the
 * operator itself has told.
 */
export const mutants = [
  {
    name: "lives-on-old-news",
    what: "a watch that has ended is begun anew without a list, from where the server is now",
    file: "src/library/kube/cache/reflector.ts",
    find: "const { items, resourceVersion } = await kube.listForWatch(kind, { ...scope, signal });",
    put: 'const { items, resourceVersion } = await kube.listForWatch(kind, { ...scope, signal });\n      if (hasListed) return { type: "listed", version: resourceVersion };\n      hasListed = true;',
    and: [
      {
        file: "src/library/kube/cache/reflector.ts",
        find: "let watchingSince: number | undefined;",
        put: "let watchingSince: number | undefined;\n  let hasListed = false;",
      },
    ],
    workload: "create-3-mons",
    plan: "watch:gone",
  },
  {
    name: "trusts-the-status-at-its-start",
    what: "a new operator skips its first pass over an object whose status is about the present spec",
    file: "src/library/runtime/manager/controller-builder.ts",
    find: "    reconciler,\n    triggers: triggers.map(",
    put: `    reconciler: ((seen) => ({
      reconcile: async (request, signal) => {
        const object = await kube.get(kind, request);
        const isFirst = !seen.has(request.name) && seen.add(request.name);
        return isFirst && object?.status?.observedGeneration === object?.metadata.generation ? {} : reconciler.reconcile(request, signal);
      },
    }))(new Set()),
    triggers: triggers.map(`,
    workload: "delete-secret-of-client",
    plan: "down",
  },
  {
    name: "knows-a-new-cluster-by-its-status",
    what: "an identity is taken for lost only where the status says that the cluster was there",
    file: "src/operator/cluster/identity/step.ts",
    find: "if (\n    world.deployments.some((d) => appOf(d) === apps.mon) ||\n    (await kube.get(ConfigMap, { namespace, name: names.endpoints })) !== undefined\n  )",
    put: "if (world.cluster.status?.version !== undefined)",
    workload: "lose-secret-rook-ceph-mon",
    plan: "wipeStatus",
  },
  {
    name: "changes-ranks-by-an-old-view",
    what: "ranks and MDSs are changed by what the cache shows, whatever the API server has",
    file: "src/operator/reconciler/child-daemons/child-daemons.ts",
    find: "return versions.size === seen.length && seen.every((each) => versions.has(each));",
    put: "return versions.size + seen.length > 0;",
    workload: "upgrade-filesystem",
    plan: "write:staleAct",
  },
  {
    name: "protects-nodes-of-which-the-drain-is-over",
    what: "the flag noout is set by the cordons that the cache shows, whatever the API server has",
    file: "src/operator/cluster/drain/step.ts",
    find: "return isSo ? actions",
    put: "return isSo || actions.length > 0 ? actions",
    workload: "drain-for-long",
    plan: "watch:freeze",
  },
  {
    name: "goes-on-with-a-password-of-its-own",
    what: "the admin gets a password although somebody else was faster to write another one down",
    file: "src/operator/cluster/mgr/modules.ts",
    find: 'if (kept === "" && !(await save())) return false;',
    put: 'if (kept === "") await save();',
    workload: "create-1-mon",
    plan: "twoOperators",
  },
  {
    name: "decides-mons-by-the-cache",
    what: "which mons there are to be is decided by what the cache knows",
    file: "src/operator/cluster/mon/plan.ts",
    find: "objects: await objectsIn(world, act, live), quorum",
    put: "objects: await objectsIn(world, act, live === undefined ? live : kube), quorum",
    workload: "change-mon-count-3-to-5",
    plan: "none",
  },
  {
    name: "takes-unknown-subvolumes-for-none",
    what: "a file system of which nobody can say what is in it goes with all of it",
    file: "src/operator/kinds/ceph-filesystem/contents.ts",
    find: "throw new ContentsUnknownError(contents.why);",
    put: "return [];",
    workload: "delete-filesystem-that-is-down",
    plan: "none",
  },
  {
    name: "trusts-the-guard-for-ever",
    what: "the API server is asked once a pass whether the object is still there",
    file: "src/operator/reconciler/pass/guarded.ts",
    find: "const trustedMs = 2000;",
    put: "const trustedMs = 600_000;",
    test: "src/operator/reconciler/pass/guarded.test.ts",
    named: "after a pause",
  },
  {
    name: "applies-the-identity",
    what: "the identity is applied where it should be created once",
    file: "src/operator/cluster/identity/step.ts",
    find: "const created = await createOnce(() => kube.create(Secret, identitySecret(world.context, made)));",
    put: 'const created = await createOnce(() => kube.apply(Secret, identitySecret(world.context, made), { fieldManager: "jackdaw" }));',
    workload: "create-1-mon",
    plan: "none",
  },
  {
    name: "deletes-by-the-cache",
    what: "an object whose CephCluster the cache does not know is let go without a look at the API server",
    file: "src/operator/reconciler/child-work.ts",
    find: 'if (isDeleting && typeof (await findCluster(deps.live, deps, namespace)) === "string") return letGo(holding);',
    put: "if (isDeleting) return letGo(holding);",
    workload: "delete-client-whose-cluster-is-just-back",
    plan: "watch:late:1",
  },
];
