import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { inlineCommands } from "../support/inline-commands.ts";
import { prometheusRuleDefinition } from "../support/prometheus-rule-definition.ts";
import { serviceMonitorDefinition } from "../support/service-monitor-definition.ts";
import { Demo } from "./support/demo.ts";
import { eventually } from "./support/eventually.ts";
import { commandsOf, filledIn, Reader } from "./support/reader.ts";
import { run } from "./support/run.ts";
import { top } from "./support/test-cluster.ts";

describe("the embedded cluster, with kubectl", () => {
  let demo: Demo;

  beforeAll(async () => {
    demo = Demo.start();
    await demo.until("Upgraded to quay.io/ceph/ceph:v20.2.6");
    await demo.until("Claim photos is bound to bucket photos-");
    await demo.until("Press Ctrl-C");
  });
  afterAll(() => demo.interrupt());

  test("has shown an upgrade that outlasts a killed operator, a wiped status and a deleted Pod", () => {
    const told = demo.printed
      .split("\n")
      .filter((line) => /^ *\d+\.\ds +(user|cluster) /.test(line));
    const at = (pattern: RegExp) => told.findIndex((line) => pattern.test(line));
    const ready = at(/Ready after/);
    const patched = at(/kubectl patch cephcluster/);
    const deleted = at(/kubectl delete pod rook-ceph-osd-/);
    const killed = at(/kills the operator/);
    const started = at(/starts a new operator/);
    const order = [
      ready,
      patched,
      killed,
      at(/The status is empty/),
      started,
      deleted,
      at(/Upgraded to quay.io\/ceph\/ceph:v20.2.6/),
      at(/Claim photos is bound/),
    ];
    expect(order).toEqual(order.toSorted((a, b) => a - b));
    expect(ready).toBeGreaterThan(0);
    // without an operator, nothing writes the status; the new one does not begin again
    expect(told[started - 1]).toContain("The status is empty");
    expect(told.slice(started).find((line) => line.includes("Updating"))).toMatch(
      /Updating mons: [12] of 3/,
    );
  });

  const cluster = async () =>
    JSON.parse(
      await demo.kubectl(["get", "cephcluster", "rook-ceph", "-o", "json"]),
    ) as CephCluster;

  test("get shows the columns that users know", async () => {
    const [head = "", row = ""] = (await demo.kubectl(["get", "cephcluster"])).split("\n");
    expect(head.split(/\s+/)).toEqual(
      expect.arrayContaining([
        "NAME",
        "DATADIRHOSTPATH",
        "MONCOUNT",
        "AGE",
        "PHASE",
        "MESSAGE",
        "HEALTH",
        "FSID",
        "READY",
      ]),
    );
    expect(row).toMatch(
      /^rook-ceph +\/var\/lib\/rook +3 +\d+\w+ +Ready +Cluster created successfully +HEALTH_OK /,
    );
    expect(await demo.kubectl(["get", "pods", "-l", "mon=a", "-o", "wide"])).toMatch(
      /1\/1 +Running +0 +\d+s +10\.244\.\S+ +node1/,
    );
    expect(await demo.kubectl(["get", "nodes"])).toMatch(/node3 +Ready/);
    expect(await demo.kubectl(["get", "obc"])).toMatch(/photos +ceph-bucket +Bound +\S+ +True/);
  });

  test("describe tells spec, conditions and events", async () => {
    const told = await demo.kubectl(["describe", "cephcluster", "rook-ceph"]);
    expect(told).toMatch(/Conditions:[\s\S]*Reason: +ClusterCreated/);
    expect(told).toMatch(/Normal +ReconcileSucceeded/);
  });

  test("exec answers ceph in the toolbox, and plan has nothing to do", async () => {
    const ceph = (words: string) =>
      demo.kubectl(["exec", "deploy/rook-ceph-tools", "--", "ceph", ...words.split(" ")]);
    expect(await ceph("status")).toMatch(
      /health: HEALTH_OK\n[^]*mon: 3 daemons, quorum a,b,c [^]*osd: 6 osds: 6 up, 6 in/,
    );
    expect(await ceph("osd tree")).toMatch(/host node1\n +\d +hdd +\S+ +osd\.\d +up/);
    expect(await ceph("osd df")).toMatch(/TOTAL +48 GiB/);
    await expect(ceph("osd pool get none size")).rejects.toThrow(/ended with 2: Error ENOENT/);
    const plan = await run(process.execPath, [
      join(top, "dist/main.mjs"),
      "plan",
      "--kubeconfig",
      demo.kubeconfig,
    ]);
    expect(plan).toContain("The operator would change nothing.");
    const tools = [join(top, "dist/main.mjs"), "tools", "--kubeconfig", demo.kubeconfig];
    expect(await run(process.execPath, [...tools, "ceph", "-s"])).toContain("health: HEALTH_OK");
  });

  test.each(["probe", "recover"])("%s says that it needs real nodes", async (command) => {
    const args = [command, "--dry-run", "--kubeconfig", demo.kubeconfig];

    await expect(run(process.execPath, [join(top, "dist/main.mjs"), ...args])).rejects.toThrow(
      `jackdaw ${command} needs real nodes`,
    );
  });

  test("create and auth can-i work, and an unknown kind is named", async () => {
    const kubectl = (line: string) => demo.kubectl(line.split(" "));
    await kubectl("create namespace team");
    await kubectl("-n team create configmap settings --from-literal=size=½ --from-literal=empty=");
    await kubectl("-n team create secret generic login --from-literal=password=hidden");
    await kubectl("-n team create serviceaccount reader");
    await kubectl("-n team create role reader --verb=get --resource=secrets");
    await kubectl("-n team create rolebinding reader --role=reader --serviceaccount=team:reader");
    expect(await kubectl("-n team get configmap settings -o jsonpath={.data}")).toBe(
      '{"empty":"","size":"½"}',
    );
    expect(await kubectl("-n team get secret login -o jsonpath={.data.password}")).toBe(
      btoa("hidden"),
    );
    expect(await kubectl("get namespace team -o jsonpath={.status.phase}")).toBe("Active");

    const asReader = "-n team --as=system:serviceaccount:team:reader auth can-i";
    expect([
      await kubectl("auth can-i delete nodes"),
      await kubectl(`${asReader} get secrets`),
    ]).toEqual(["yes\n", "yes\n"]);
    await expect(kubectl(`${asReader} list secrets`)).rejects.toThrow("ended with 1: no");
    expect(await kubectl(`${asReader} --list`)).toMatch(/secrets +\[\] +\[\] +\[get\]/);
    expect(await kubectl("auth whoami")).toContain("system:masters");

    // kubectl sends JSON up to 1.31, and later protobuf, which the embedded cluster reads for few
    // kinds
    const sendsJson = /^Client Version: v1\.3[01]\./.test(await kubectl("version --client"));
    expect(await kubectl("-n team create deployment shop --image=shop").catch(String)).toContain(
      sendsJson ? "deployment.apps/shop created" : "--dry-run=client -o yaml | kubectl apply -f -",
    );
    const input = JSON.stringify({
      apiVersion: "example.com/v1",
      kind: "Widget",
      metadata: { name: "one" },
    });
    await expect(demo.kubectl(["apply", "-f", "-"], { input })).rejects.toThrow(
      'no matches for kind "Widget" in version "example.com/v1"',
    );
  });

  test("apply makes and changes, of built-in kinds and of CephClusters", async () => {
    const deployment = (value: string) =>
      JSON.stringify({
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata: { name: "web" },
        spec: {
          replicas: 2,
          selector: { matchLabels: { app: "web" } },
          template: {
            metadata: { labels: { app: "web" } },
            spec: { containers: [{ name: "c", image: "i", env: [{ name: "A", value }] }] },
          },
        },
      });
    expect(await demo.kubectl(["apply", "-f", "-"], { input: deployment("1") })).toBe(
      "deployment.apps/web created\n",
    );
    expect(await demo.kubectl(["apply", "-f", "-"], { input: deployment("2") })).toBe(
      "deployment.apps/web configured\n",
    );
    await demo.kubectl(["rollout", "status", "deployment/web", "--timeout=20s"]);
    await eventually("only new Pods are left", async () => {
      const values = [
        "get",
        "pods",
        "-l",
        "app=web",
        "-o",
        "jsonpath={.items[*].spec.containers[0].env[0].value}",
      ];
      expect(await demo.kubectl(values)).toBe("2 2");
    });
    await demo.kubectl(["scale", "deployment/web", "--replicas=1"]);
    expect(
      await demo.kubectl(["get", "deployment", "web", "-o", "jsonpath={.spec.replicas}"]),
    ).toBe("1");

    const { metadata, spec } = await cluster();
    const asked = {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephCluster",
      metadata: { name: metadata.name },
      spec: { ...spec, skipUpgradeChecks: true },
    };
    expect(
      await demo.kubectl(["apply", "--server-side", "--force-conflicts", "-f", "-"], {
        input: JSON.stringify(asked),
      }),
    ).toBe("cephcluster.ceph.rook.io/rook-ceph serverside-applied\n");
    expect((await cluster()).spec).toMatchObject({ skipUpgradeChecks: true });
  });

  test("docs/operate/monitoring.md: install", async () => {
    for (const definition of [serviceMonitorDefinition, prometheusRuleDefinition])
      await demo.kubectl(["apply", "-f", "-"], { input: JSON.stringify(definition) });
    const reader = await Reader.create();
    try {
      const [create = "", , enable = ""] = commandsOf(
        "docs/operate/monitoring.md",
        "Install the alerts and dashboards",
      );
      await reader.do(`export KUBECONFIG='${demo.kubeconfig}'\n${create}${enable}`);
    } finally {
      await reader.leave();
    }
    await eventually("Prometheus finds the exporters, the mgr and the operator", async () =>
      expect(
        (await demo.kubectl(["get", "servicemonitor", "-l", "team=rook", "-o", "name"])).match(
          /[^/\n]+$/gm,
        ),
      ).toEqual(["rook-ceph-exporter", "rook-ceph-mgr", "rook-ceph-operator"]),
    );
    expect(
      await demo.kubectl(["get", "prometheusrule", "-l", "role=alert-rules", "-o", "name"]),
    ).toMatch(/ceph-rules\n.*operator-rules\n/);
  });

  test("commands in sentences and tables of the pages are valid", async () => {
    const pages = [
      "docs/install/kubectl.md",
      "docs/troubleshoot/osds.md",
      "docs/rook/move.md",
      "CHANGELOG.md",
    ];
    const commands = pages
      .flatMap((page) => inlineCommands(page, "kubectl"))
      .filter((command) => / (?:delete|patch) /.test(command));
    expect(commands.length).toBeGreaterThan(4);
    const reader = await Reader.create();
    try {
      for (const command of commands) {
        const tried = `${filledIn(command, { NAME: "rook-ceph-default", SECRET: "registry" })} --dry-run=server`;
        await reader.do(
          `export KUBECONFIG='${demo.kubeconfig}'\n${tried}${command.includes(" delete ") ? " --ignore-not-found" : ""}`,
        );
      }
    } finally {
      await reader.leave();
    }
  });

  test("what the schema forbids is refused with field, value and limit; what it does not know is warned of", async () => {
    const patch = (spec: object) =>
      demo.kubectl([
        "patch",
        "cephcluster",
        "rook-ceph",
        "--type=merge",
        "-p",
        JSON.stringify({ spec }),
      ]);
    await expect(patch({ mon: { count: 77 } })).rejects.toThrow(
      "spec.mon.count: Invalid value: 77",
    );
    await patch({ mon: { cunt: 7 } });
    expect((await cluster()).spec?.mon).toEqual({ count: 3 });
  });

  test("delete, watch and wait: a mon's Pod comes back", async () => {
    const watching = demo
      .kubectl(
        ["get", "pods", "-l", "mon=b", "--watch", "--output-watch-events", "--request-timeout=8s"],
        { seconds: 20 },
      )
      .catch((error: unknown) => String(error));
    const before = await demo.kubectl(["get", "pods", "-l", "mon=b", "-o", "name"]);
    await demo.kubectl(["delete", "pod", "-l", "mon=b", "--timeout=20s"]);
    await demo.kubectl(["wait", "--for=condition=Ready", "pod", "-l", "mon=b", "--timeout=20s"]);
    expect(await demo.kubectl(["get", "pods", "-l", "mon=b", "-o", "name"])).not.toBe(before);
    expect(await watching).toMatch(/ADDED[\s\S]*DELETED/);
    await demo.kubectl(["wait", "--for=condition=Ready", "cephcluster/rook-ceph", "--timeout=30s"]);
  });

  test("what the operator made and is deleted comes back", async () => {
    await demo.kubectl(["delete", "deployment", "rook-ceph-mgr-a", "--timeout=20s"]);
    await eventually("the mgr's Deployment is back", () =>
      demo.kubectl(["rollout", "status", "deployment/rook-ceph-mgr-a", "--timeout=10s"]),
    );
  });

  test("drain takes one node at a time, and the status explains it", async () => {
    const drain = (node: string, seconds: number) =>
      demo.kubectl(
        ["drain", node, "--ignore-daemonsets", "--delete-emptydir-data", `--timeout=${seconds}s`],
        { seconds: seconds + 10 },
      );
    const budgets = () => demo.kubectl(["get", "pdb", "-o", "name"]);
    await drain("node2", 40);
    await eventually("the others are protected, and the status says why", async () => {
      expect((await budgets()).match(/osd.*/g)).toEqual(["osd-host-node1", "osd-host-node3"]);
      expect((await cluster()).status?.message).toMatch(
        /^node2 is cordoned: osd\.\d and osd\.\d are down \(since .*\(noout\) until/,
      );
    });
    await expect(drain("node3", 8)).rejects.toThrow(
      "Cannot evict pod as it would violate the pod's disruption budget",
    );
    await demo.kubectl(["uncordon", "node2", "node3"]);
    await demo.kubectl(["wait", "--for=condition=Ready", "cephcluster/rook-ceph", "--timeout=60s"]);
    await eventually("the budgets are as usual", async () =>
      expect((await budgets()).match(/osd.*/g)).toEqual(["osd"]),
    );
  });

  /** Runs the demo's suggestion that contains this text. */
  async function follow(text: string): Promise<void> {
    const line = demo.printed
      .split("\n")
      .find((each) => each.startsWith("  kubectl ") && each.includes(text));
    if (line === undefined) throw new Error(`the demo suggests nothing with ${text}`);
    const [, ...words] = line.match(/(?:[^ ']|'[^']*')+/g) ?? [];
    await demo.kubectl(words.map((word) => word.replaceAll("'", "")));
  }

  const untilStatus = (pattern: RegExp) =>
    eventually(
      `the status matches ${pattern.source}`,
      async () => expect((await cluster()).status?.message).toMatch(pattern),
      { seconds: 30 },
    );

  test("a pulled disk takes its OSD down, the log and the status say why, and it comes back", async () => {
    await follow("disks='sdb'");
    await untilStatus(/osd\.\d on node2 is crash-looping/);
    const [, id] = /osd\.(\d) on node2/.exec((await cluster()).status?.message ?? "") ?? [];
    expect(
      await demo.kubectl(["logs", `deployment/rook-ceph-osd-${id}`, "--previous"]),
    ).not.toContain("This Pod is simulated");
    await untilStatus(
      /Starting OSDs: 5 of 6 up; osd\.\d on node2 is crash-looping \(since \S+Z\): exit code 1: no device on node \S+ contains OSD/,
    );
    await follow("disks='sdb sdc'");
    await untilStatus(/^Cluster created successfully/);
  });

  test("a node without power is noticed sooner than in Kubernetes, and comes back", async () => {
    await follow("power=off");
    await untilStatus(/node3, which is not ready/);
    await demo.until("has lost its node");
    await follow("power=on");
    await untilStatus(/^Cluster created successfully/);
  });

  test("logs and other programs than ceph say that they are not available", async () => {
    expect(await demo.kubectl(["logs", "deployment/rook-ceph-mon-a"])).toContain(
      "This Pod is simulated",
    );
    await expect(demo.kubectl(["exec", "deploy/rook-ceph-mon-a", "--", "ls"])).rejects.toThrow(
      /ended with 127: .*run no processes/,
    );
    await expect(demo.kubectl(["port-forward", "deploy/rook-ceph-mon-a", ":3300"])).rejects.toThrow(
      "run no processes",
    );
  });

  test("another operator waits for the Lease of the demo's", async () => {
    const other = Demo.by("env", [`KUBECONFIG=${demo.kubeconfig}`, "make", "run"]);
    try {
      await other.until("Waiting for the leader's Lease");
    } finally {
      await other.interrupt();
    }
    expect(other.printed).not.toContain("Became leader");
  });

  test("Ctrl-C ends it and leaves nothing behind", async () => {
    expect(existsSync(demo.kubeconfig)).toBe(true);
    await demo.interrupt();
    expect(existsSync(demo.kubeconfig)).toBe(false);
    expect(demo.printed).not.toContain("jackdaw:");
  });
});

describe("make demo for scripts", () => {
  test("--once exits 0 at Ready", async () => {
    const demo = Demo.start("--once --upgrade no");
    expect(await demo.end()).toBe(0);
    expect(demo.printed).toMatch(/Ready after \d+\.\d s, \d+ requests by the operator/);
  });

  test("--once exits otherwise with the reason where it is not Ready in time", async () => {
    const demo = Demo.start("--once --timeout 2");
    expect(await demo.end()).not.toBe(0);
    expect(demo.printed).toMatch(/Not Ready after 2 s: \S+/);
  });
});

test("README.md: make run brings Ceph up in a demo without an operator", async () => {
  const [commands = ""] = commandsOf("README.md", "Run it on your machine");
  const [startCluster = "", startOperator = ""] = commands.split("\n");
  const demo = Demo.by("sh", ["-c", startCluster]);
  let operator: Demo | undefined;
  try {
    await demo.until("no operator");
    operator = Demo.by("sh", ["-c", startOperator.replace("=PATH", `=${demo.kubeconfig}`)]);
    await demo.until("Ready after");
    expect(operator.printed).toContain("Became leader");
  } finally {
    await operator?.interrupt();
    await demo.interrupt();
  }
});
