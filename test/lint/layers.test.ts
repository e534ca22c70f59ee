import { readFileSync } from "node:fs";
import { describe, test } from "@jest/globals";
import { RuleTester } from "oxlint/plugins-dev";
import { layers } from "./layers.ts";

RuleTester.describe = describe;
RuleTester.it = test;

type Options = NonNullable<
  Extract<Parameters<RuleTester["run"]>[2]["valid"][number], object>["options"]
>;

/** As `.oxlintrc.json` has them. */
const config = JSON.parse(
  readFileSync(new URL("../../.oxlintrc.json", import.meta.url), "utf8"),
) as {
  readonly overrides: readonly {
    readonly rules: Readonly<Record<string, readonly [string, Options[number]]>>;
  }[];
};
const options: Options = config.overrides.flatMap(({ rules }) =>
  rules["jackdaw/layers"] === undefined ? [] : [rules["jackdaw/layers"][1]],
);

const code = (path: string) => `import { a } from "${path}";`;
const good = (from: string, path: string) => ({
  name: `${from} may import ${path}`,
  filename: `src/${from}`,
  code: code(path),
  options,
});
const bad = (from: string, path: string, said: string, text = code(path)) => ({
  name: `${from} may not have ${text}`,
  filename: `src/${from}`,
  code: text,
  options,
  errors: [{ message: `Imports go downward only: ${said}` }],
});

new RuleTester({ languageOptions: { sourceType: "module" } }).run("layers", layers, {
  valid: [
    good("kinds/ceph-client/reconcile.ts", "../../reconcile/outcome.ts"),
    good("kinds/ceph-cluster/reconcile.ts", "./mon/step.ts"),
    good("kinds/ceph-cluster/mon/step.ts", "./decide.ts"),
    good("kinds/ceph-cluster/mon/step.ts", "../pass/placed-mon.ts"),
    good("kinds/ceph-cluster/mon/step.ts", "../../../kube/index.ts"),
    good("simkube/api/store.ts", "../../kube/apply/field-set.ts"),
    good("kinds/index.ts", "./ceph-client/kind.ts"),
    good("csi/configure/build.ts", "../../reconcile/outcome.ts"),
    good("simceph/sim-cluster.ts", "../ceph/keyring.ts"),
    good("runtime/logging.ts", "winston"),
    good("main.ts", "./cli/operator.ts"),
    good("main.ts", "./cli/demo/demo.ts"),
    good("cli/demo/demo.ts", "../operator.ts"),
    good("assemble-operator.ts", "./cli/read-flags.ts"),
    good("cli/operator.ts", "./settings.ts"),
  ],
  invalid: [
    {
      ...bad("daemons/names.ts", "../kube/kinds.ts", ""),
      errors: [{ message: "Import kube through its index.ts" }],
    },
    bad("kube/store.ts", "../runtime/conditions.ts", "kube may not import runtime"),
    bad("runtime/manager.ts", "../ceph/ceph.ts", "runtime may not import ceph"),
    bad("ceph/keyring.ts", "../runtime/conditions.ts", "ceph may not import runtime"),
    bad("api/crd/crd.ts", "../../daemons/names.ts", "api may not import daemons"),
    bad("daemons/names.ts", "../reconcile/outcome.ts", "daemons may not import reconcile"),
    bad(
      "daemons/names.ts",
      "../kinds/ceph-cluster/reconcile.ts",
      "daemons may not import kinds/ceph-cluster",
    ),
    bad("reconcile/outcome.ts", "../pools/pool-spec.ts", "reconcile may not import pools"),
    bad(
      "pools/pool-spec.ts",
      "../kinds/ceph-client/schema.ts",
      "pools may not import kinds/ceph-client",
    ),
    bad("csi/configure/build.ts", "../../pools/pool-spec.ts", "csi/configure may not import pools"),
    bad(
      "csi/configure/build.ts",
      "../../kinds/ceph-client/schema.ts",
      "csi/configure may not import kinds/ceph-client",
    ),
    bad(
      "kinds/ceph-client/kind.ts",
      "../ceph-filesystem/kind.ts",
      "kinds/ceph-client may not import kinds/ceph-filesystem",
    ),
    bad(
      "kinds/ceph-client/kind.ts",
      "../index.ts",
      "kinds/ceph-client may not import kinds/index.ts",
    ),
    bad(
      "kinds/ceph-cluster/mon/step.ts",
      "../osd/build.ts",
      "kinds/ceph-cluster/mon may not import kinds/ceph-cluster/osd",
    ),
    bad(
      "kinds/ceph-cluster/mon/step.ts",
      "../reconcile.ts",
      "kinds/ceph-cluster/mon may not import kinds/ceph-cluster",
    ),
    bad(
      "kinds/ceph-cluster/pass/world.ts",
      "../mon/build.ts",
      "kinds/ceph-cluster/pass may not import kinds/ceph-cluster/mon",
    ),
    bad(
      "kinds/ceph-client/kind.ts",
      "../ceph-cluster/mon/build.ts",
      "kinds/ceph-client may not import kinds/ceph-cluster/mon",
    ),
    bad("kinds/index.ts", "../cli/operator.ts", "kinds/index.ts may not import cli/operator.ts"),
    bad("cli/operator.ts", "../simceph/sim-cluster.ts", "cli/operator.ts may not import simceph"),
    bad("simkube/api/store.ts", "../../ceph/ceph.ts", "simkube may not import ceph"),
    bad("simceph/osd-answers.ts", "../api/ceph-cluster/defaults.ts", "simceph may not import api"),
    bad("cli/operator.ts", "./demo/demo.ts", "cli/operator.ts may not import cli/demo"),
    bad("simceph/sim-cluster.ts", "../cli/demo/demo-cluster.ts", "simceph may not import cli/demo"),
    bad("cli/demo/demo.ts", "../../main.ts", "cli/demo may not import main.ts"),
    bad("kinds/index.ts", "../cli/settings.ts", "kinds/index.ts may not import cli/settings.ts"),
    bad(
      "assemble-operator.ts",
      "./cli/settings.ts",
      "assemble-operator.ts may not import cli/settings.ts",
    ),
    bad("cli/settings.ts", "./operator.ts", "cli/settings.ts may not import cli/operator.ts"),
    bad("version.ts", "./cli/settings.ts", "version.ts may not import cli/settings.ts"),
    bad(
      "rights.ts",
      "./cli/operator-config/operator-config.ts",
      "rights.ts may not import cli/operator-config",
    ),
    bad(
      "cli/operator-config/operator-config.ts",
      "../operator.ts",
      "cli/operator-config may not import cli/operator.ts",
    ),
    bad(
      "cli/osd-removal/remove-osds.ts",
      "../operator.ts",
      "cli/osd-removal may not import cli/operator.ts",
    ),
    bad("cli/plan/make-plan.ts", "../demo/demo.ts", "cli/plan may not import cli/demo"),
    bad(
      "kinds/ceph-client/kind.ts",
      "../../cli/read-flags.ts",
      "kinds/ceph-client may not import cli/read-flags.ts",
    ),
    bad(
      "kinds/index.ts",
      "../cli/read-flags.ts",
      "kinds/index.ts may not import cli/read-flags.ts",
    ),
    bad("cli/read-flags.ts", "./settings.ts", "cli/read-flags.ts may not import cli/settings.ts"),
    bad("kube/store.ts", "../new-folder/a.ts", "kube may not import what no layer names"),
    bad(
      "kube/store.ts",
      "../runtime/a.ts",
      "kube may not import runtime",
      'export { a } from "../runtime/a.ts";',
    ),
    bad(
      "kube/store.ts",
      "../runtime/a.ts",
      "kube may not import runtime",
      'export * from "../runtime/a.ts";',
    ),
    bad(
      "kube/store.ts",
      "../runtime/a.ts",
      "kube may not import runtime",
      'import type { A } from "../runtime/a.ts";',
    ),
    bad(
      "kube/store.ts",
      "../runtime/a.ts",
      "kube may not import runtime",
      'const a = import("../runtime/a.ts");',
    ),
  ],
});
