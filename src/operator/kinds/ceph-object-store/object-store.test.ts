import { describe, expect, test } from "@jest/globals";
import { createSettledWorld } from "../../../../test/support/test-world.ts";
import { Deployment, Secret, Service } from "../../../library/kube/index.ts";
import { makeCertificate } from "../../../library/simkube/index.ts";
import { CephBlockPool } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { CephError } from "../../ceph/ceph-error.ts";
import { configDump, configSet } from "../../ceph/commands/config.ts";
import { setPool } from "../../ceph/commands/pool.ts";
import { commitPeriod, radosgwAdmin } from "../../ceph/commands/rgw.ts";
import { gatewayRefusal } from "../../ceph/gateway/gateway.ts";

const namespace = "rook-ceph";
const key = { namespace, name: "it" };
const pool = { replicated: { size: 1 } };
const apiVersion = "ceph.rook.io/v1";

type Spec = CephObjectStore["spec"];

/** A cluster of one node, with the store `it` unless `spec` is null. */
async function scene(spec: Spec | null = {}) {
  const world = await createSettledWorld({
    nodes: 1,
    devices: { node1: ["sdb"] },
    spec: { mon: { count: 1 }, mgr: { count: 1 } },
  });
  const settled = (change: Promise<unknown>) => change.then(() => world.settle());
  const create = (name: string, own: Spec) => {
    const whole = { metadataPool: pool, dataPool: pool, gateway: { port: 80 }, ...own };
    return settled(
      world.kube.create(CephObjectStore, {
        apiVersion,
        kind: "CephObjectStore",
        metadata: { namespace, name },
        spec: whole,
      }),
    );
  };
  if (spec !== null) await create("it", spec);
  return {
    world,
    create,
    change: (patch: object) =>
      settled(world.kube.mergePatch(CephObjectStore, key, { spec: patch })),
    remove: (name = "it") => settled(world.kube.delete(CephObjectStore, { namespace, name })),
    ready: (name = "it") => world.conditionOf(CephObjectStore, name, "Ready"),
    template: async () =>
      (await world.kube.get(Deployment, { namespace, name: "rook-ceph-rgw-it-a" }))?.spec?.template,
    pools: () =>
      (world.ceph.state()?.pools ?? []).flatMap(({ pool_name }) =>
        pool_name.includes("rgw") ? pool_name : [],
      ),
    options: async () =>
      (await configDump(world.ceph.admin())).flatMap(({ section, name, value }) =>
        section === "client.rgw.it.a" ? `${name}=${value}` : [],
      ),
    setSecret: (name: string, texts: Record<string, string>) => {
      const data = Object.fromEntries(
        Object.entries(texts).map(([field, text]) => [field, btoa(text)]),
      );
      return settled(
        world.kube.apply(
          Secret,
          { apiVersion: "v1", kind: "Secret", metadata: { namespace, name }, data },
          { fieldManager: "user" },
        ),
      );
    },
  };
}

/** A cluster without a store, in which an administrator can run radosgw-admin. */
async function sceneWithRootPool() {
  const made = await scene(null);
  await made.world.kube.create(CephBlockPool, {
    apiVersion,
    kind: "CephBlockPool",
    metadata: { namespace, name: "root" },
    spec: { name: ".rgw.root", replicated: { size: 1, requireSafeReplicaSize: false } },
  });
  await made.world.settle();
  return made;
}

describe("a CephObjectStore", () => {
  test("names the socket of each RGW so that ceph-exporter takes the Pod's name for its instance_id", async () => {
    const { template } = await scene();
    const { command = [], env = [] } = (await template())?.spec?.containers[0] ?? {};

    const parts = /socket=\/run\/ceph\/ceph-client\.(.*)\.asok/
      .exec(command.join(" "))?.[1]
      ?.split(".");
    expect([parts?.[0], parts?.[3]]).toEqual(["rgw", expect.stringMatching(/^\$+POD_NAME$/)]);
    expect(env.map(({ name }) => name)).toContain("POD_NAME");
  });

  test("runs no radosgw-admin once it is Ready, and is not Ready while its Service does not answer", async () => {
    const { world, ready } = await scene();
    world.ceph.clearCommands();
    await world.reconcileOthers();
    expect(
      world.ceph.commands().filter(({ prefix }) => prefix.startsWith("radosgw-admin")),
    ).toEqual([]);
    expect(await ready()).toMatchObject({ status: "True" });

    world.ceph.intercept(({ prefix }) => {
      if (prefix === "s3 bucket ls")
        throw new CephError("timedOut", prefix, "no answer within 5 s");
    });
    await world.reconcileOthers();
    expect(await ready()).toMatchObject({
      reason: "GatewayUnreachable",
      message:
        "Waiting for object store it to answer an S3 request at http://rook-ceph-rgw-it.rook-ceph.svc:80: no answer within 5 s",
    });
  });

  test("names rgw_dns_name if its RGWs take the Service's name for that of a bucket", async () => {
    const { world, ready } = await scene();
    world.ceph.intercept(({ prefix }) => {
      if (prefix === "s3 bucket ls") throw gatewayRefusal(prefix, 404, "NoSuchBucket");
    });
    await world.reconcileOthers();
    expect((await ready())?.message).toContain("add it to the option rgw_dns_name");
  });

  test("reports a number of instances below 1, and shows a blank in the name of a Secret", async () => {
    const { ready, change } = await scene({ gateway: { port: 80, instances: -1 } });
    expect((await ready())?.message).toContain("spec.gateway.instances is -1, which counts as 1");
    await change({ gateway: { instances: 0 } });
    expect((await ready())?.message).toContain("spec.gateway.instances is 0, which counts as 1");
    await change({ gateway: { caBundleRef: "ca " } });
    expect((await ready())?.message).toContain('Secret "ca " of spec.gateway.caBundleRef');
  });

  test("makes its realm the default only if that is the cluster's first", async () => {
    const { world, create } = await scene();
    await create("other", {});

    const { defaultRealm, realms } = world.ceph.state()?.rgw ?? {};
    expect([defaultRealm, realms?.size]).toEqual([realms?.get("it")?.id, 2]);
  });

  test("makes no realm the default beside a zone without a realm, which Ceph's tools would lose", async () => {
    const { world, create, ready } = await sceneWithRootPool();
    const admin = world.ceph.admin();
    const site = { realm: "former", zonegroup: "default", zone: "default" };
    for (const words of ["realm create", "zonegroup create", "zone create"])
      await radosgwAdmin(admin, words, site, { master: true });
    world.ceph.state()?.rgw?.realms.clear();

    await create("it", {});

    expect(await ready()).toMatchObject({ status: "True" });
    expect(world.ceph.state()?.rgw?.defaultRealm).toBe("");
  });

  test("makes no realm the default beside another realm", async () => {
    const { world, create, ready } = await sceneWithRootPool();
    await radosgwAdmin(world.ceph.admin(), "realm create", { realm: "by-hand" });

    await create("it", {});

    expect(await ready()).toMatchObject({ status: "True" });
    expect(world.ceph.state()?.rgw?.defaultRealm).toBe("");
  });

  test("leaves the default realm to an older store", async () => {
    const { world, create, ready } = await scene({ defaultRealm: true });
    await create("other", { defaultRealm: true });
    world.ceph.clearCommands();
    await world.reconcileOthers();
    const { defaultRealm, realms } = world.ceph.state()?.rgw ?? {};
    expect([world.ceph.mutations(), defaultRealm]).toEqual([[], realms?.get("it")?.id]);
    expect((await ready("other"))?.message).toContain(
      "because the older CephObjectStore it also sets it",
    );
  });

  test("gets new keys after a user has removed the operator's user", async () => {
    const { world, ready } = await scene();
    const secret = async () =>
      (await world.kube.get(Secret, { namespace, name: "rook-ceph-rgw-it-admin-ops" }))?.data;
    const before = await secret();
    world.ceph.state()?.realmData?.get("it")?.users.delete("rgw-admin-ops-user");
    await world.settle();
    expect([await ready(), await secret()]).toEqual([
      expect.objectContaining({ status: "True" }),
      expect.not.objectContaining({ ...before }),
    ]);
  });

  test("with more copies than nodes runs no radosgw-admin, which would hang, and can be deleted", async () => {
    const three = { replicated: { size: 3 } };
    const { world, ready, remove, pools } = await scene({ metadataPool: three, dataPool: three });
    expect(await ready()).toMatchObject({ reason: "NotEnoughDomains" });
    await remove();
    expect([await world.names(CephObjectStore), pools()]).toEqual([[], []]);
    expect(
      world.ceph.commands().filter(({ prefix }) => prefix.startsWith("radosgw-admin")),
    ).toEqual([]);
  });

  test("shares .rgw.root with a younger store, which neither changes nor removes it", async () => {
    const { world, create, ready, remove, pools } = await scene();
    await create("other", { metadataPool: { ...pool, parameters: { noscrub: "true" } } });
    expect(
      world.ceph.state()?.pools.find(({ pool_name }) => pool_name === ".rgw.root")?.flags_names,
    ).not.toContain("noscrub");
    await remove("other");
    expect([
      pools().length,
      [...(world.ceph.state()?.rgw?.realms.keys() ?? [])],
      (await ready())?.status,
    ]).toEqual([8, ["it"], "True"]);
  });

  test("leaves a zone of its name in another realm alone, also when it is deleted", async () => {
    const { world, create, ready, remove, pools } = await scene();
    const site = { realm: "it", zonegroup: "it", zone: "taken" };
    await radosgwAdmin(world.ceph.admin(), "zone create", site);
    await world.ceph.admin().command({ prefix: "osd pool create", pool: "taken.rgw.meta" });
    await create("taken", {});
    expect(await ready("taken")).toMatchObject({ reason: "ZoneTaken" });
    await remove("taken");
    expect([world.ceph.state()?.rgw?.zones.has("taken"), pools()]).toEqual([
      true,
      expect.arrayContaining(["taken.rgw.meta"]),
    ]);
  });

  test("leaves a realm of its name with other zonegroups alone, also when it is deleted", async () => {
    const { world, create, ready, remove, pools } = await scene();
    const ceph = world.ceph.admin();
    const site = { realm: "company", zonegroup: "europe", zone: "west" };
    for (const words of ["realm create", "zonegroup create", "zone create"])
      await radosgwAdmin(ceph, words, site, { master: true });
    await configSet(ceph, "global", "osd_pool_default_size", "1");
    await commitPeriod(ceph, site);
    const before = [structuredClone(world.ceph.state()?.rgw), pools()];

    await create("company", {});
    expect((await ready("company"))?.message).toBe(
      "The realm company already exists and has other zonegroups; choose another name for the store, or set spec.zone.name",
    );
    await remove("company");

    expect([structuredClone(world.ceph.state()?.rgw), pools()]).toEqual(before);
  });

  test("commits no promotion that a user has only begun", async () => {
    const { world, ready, change } = await scene();
    const site = { realm: "it", zonegroup: "it", zone: "successor" };
    await radosgwAdmin(world.ceph.admin(), "zone create", site, { master: true });
    world.ceph.clearCommands();

    await change({ gateway: { port: 81 } });

    expect(world.ceph.mutations().filter(({ commit }) => commit === true)).toEqual([]);
    expect(await ready()).toMatchObject({ reason: "PromotionUnfinished" });
  });

  test("does not undo a failover that has taken its zone out of the zonegroup", async () => {
    const { world, ready } = await scene();
    const ceph = world.ceph.admin();
    const site = { realm: "it", zonegroup: "it", zone: "successor" };
    await configSet(ceph, "global", "osd_pool_default_size", "1");
    await radosgwAdmin(ceph, "zone create", site, {
      master: true,
      endpoints: "http://successor.example.com",
    });
    await radosgwAdmin(ceph, "zonegroup remove", { ...site, zone: "it" });
    await radosgwAdmin(ceph, "period update", site, { commit: true, "yes-i-really-mean-it": true });
    const before = structuredClone(world.ceph.state()?.rgw);

    await world.settle();

    expect(structuredClone(world.ceph.state()?.rgw)).toEqual(before);
    expect(await ready()).toMatchObject({
      reason: "ZoneTaken",
      message: expect.stringContaining("zonegroup it has only other zones"),
    });
  });
});

describe("the pools of a CephObjectStore", () => {
  test("in sharedPools are awaited, and stay in use when the spec names others", async () => {
    const placement = (dataPoolName: string) => ({
      poolPlacements: [{ name: "fast", default: true, metadataPoolName: "a", dataPoolName }],
    });
    const { world, ready, change, pools } = await scene({
      metadataPool: null,
      dataPool: null,
      sharedPools: placement("a"),
    });
    expect((await ready())?.message).toContain("Zone it needs pools that do not exist: a");

    for (const name of ["a", "b"])
      await world.kube.create(CephBlockPool, {
        apiVersion,
        kind: "CephBlockPool",
        metadata: { namespace, name },
        spec: { ...pool, application: "rgw" },
      });
    await world.settle();
    await change({ sharedPools: placement("b") });

    expect(await ready()).toMatchObject({
      status: "True",
      message: expect.stringContaining("zone it keeps using a:it.fast.data,"),
    });
    const { zones, periods } = world.ceph.state()?.rgw ?? {};
    expect(
      zones
        ?.get("it")
        ?.placement_pools.map(({ val }) => val.storage_classes["STANDARD"]?.data_pool),
    ).toEqual(["a:it.fast.data", "a:it.fast.data"]);
    expect([periods?.get("it")?.period_map.zonegroups[0]?.default_placement, pools()]).toEqual([
      "fast",
      [".rgw.root"],
    ]);
  });

  test("stay, with their store, while another store has them in sharedPools", async () => {
    const { world, create, ready, remove, pools } = await scene();
    const sharedPools = { metadataPoolName: "it.rgw.meta", dataPoolName: "it.rgw.buckets.data" };
    await create("guest", { metadataPool: null, dataPool: null, sharedPools });
    await remove();
    expect([(await ready())?.message, (await ready("guest"))?.status, pools().length]).toEqual([
      expect.stringContaining("guest"),
      "True",
      8,
    ]);
    await remove("guest");
    await world.settle();
    expect([await world.names(CephObjectStore), pools()]).toEqual([[], []]);
  });

  test("stay while another zone has a place in them that its spec no longer names, also if Ceph cannot tell", async () => {
    const { world, create, remove, pools } = await scene();
    const obstacle = async () =>
      (await world.conditionOf(CephObjectStore, "it", "DeletionIsBlocked"))?.message;
    const placement = (dataPoolName: string) => ({
      poolPlacements: [{ name: "cold", metadataPoolName: "guest.rgw.meta", dataPoolName }],
    });
    await create("guest", {});
    for (const place of ["it.rgw.buckets.data", "guest.rgw.buckets.data"]) {
      await world.kube.mergePatch(
        CephObjectStore,
        { namespace, name: "guest" },
        { spec: { sharedPools: placement(place) } },
      );
      await world.settle();
    }
    await remove();
    expect(await obstacle()).toContain("zones that use its pools: [guest]");

    // three copies on one node make .rgw.root inactive, so the operator itself stops at two
    const annotations = { "rook.io/force-deletion": "true" };
    await world.kube.mergePatch(CephObjectStore, key, {
      metadata: { annotations },
      spec: { metadataPool: { replicated: { size: 3 } } },
    });
    await setPool(world.ceph.admin(), ".rgw.root", "size", "3");
    await world.settle();
    expect(await obstacle()).toContain("(placement groups of .rgw.root are inactive): [guest]");
    expect(pools()).toContain("it.rgw.buckets.data");

    await world.kube.mergePatch(
      CephObjectStore,
      { namespace, name: "guest" },
      { metadata: { annotations } },
    );
    await remove("guest");
    await world.settle();
    expect(await world.names(CephObjectStore)).toEqual([]);
  });

  test("that were preserved serve the same users for the next store of its name", async () => {
    const { world, create, ready, remove } = await scene({ preservePoolsOnDelete: true });
    const users = () => [...(world.ceph.state()?.realmData?.get("it")?.users.values() ?? [])];
    const before = users();
    await remove();
    await create("it", { metadataPool: null, dataPool: null });
    expect([(await ready())?.status, users()]).toEqual(["True", before]);
  });
});

describe("the settings of a CephObjectStore", () => {
  test("for the distribution of traffic reach its Service", async () => {
    const { world, change } = await scene();

    await change({ gateway: { service: { trafficDistribution: "PreferSameZone" } } });

    const service = await world.kube.get(Service, { namespace, name: "rook-ceph-rgw-it" });
    expect(service?.spec?.trafficDistribution).toBe("PreferSameZone");
  });

  test("for HTTPS reach neither Pods nor Service before the Secret is whole, and a new certificate restarts the RGWs", async () => {
    const { world, ready, change, template, setSecret } = await scene();
    const ports = async () =>
      (await world.kube.get(Service, { namespace, name: "rook-ceph-rgw-it" }))?.spec?.ports?.map(
        ({ port }) => port,
      );
    const plain = await template();
    const one = await makeCertificate(world.clock.now());
    const two = await makeCertificate(world.clock.now());
    await change({ gateway: { port: 0, securePort: 443, sslCertificateRef: "tls" } });
    expect((await ready())?.message).toBe(
      "Secret tls of spec.gateway.sslCertificateRef does not exist",
    );
    await setSecret("tls", { "tls.crt": one.cert, "tls.key": two.key });
    expect([(await ready())?.reason, await template(), await ports()]).toEqual([
      "SecretUnusable",
      plain,
      [80],
    ]);

    await setSecret("tls", { "tls.crt": one.cert, "tls.key": one.key });
    const first = await template();
    await setSecret("tls", { cert: `${two.key}\n${two.cert}` });
    expect([(await ready())?.status, await ports()]).toEqual(["True", [443]]);
    expect(await template()).not.toEqual(first);
  });

  test("for HTTPS give a warning before the certificate expires, and then end Ready until the RGWs have a new one", async () => {
    const { world, ready, change, template, setSecret } = await scene();
    const issue = async (daysLeft: number, more = {}) => {
      const { cert, key } = await makeCertificate(
        world.clock.now() + (daysLeft - 365) * 86_400_000,
      );
      await setSecret("tls", { "tls.crt": cert, "tls.key": key, ...more });
      return ready();
    };
    await change({ gateway: { securePort: 443, sslCertificateRef: "tls" } });
    const warns = (words: string) => ({
      status: "True",
      message: expect.stringContaining(`warning: The certificate in Secret tls ${words}`),
    });

    expect(await issue(13)).toMatchObject(warns("expires at 2026-01-14T"));
    expect(await issue(-1, { insecureSkipVerify: "true" })).toMatchObject(
      warns("expired at 2025-12-31T"),
    );
    expect(await issue(-1, { insecureSkipVerify: "false" })).toMatchObject({
      status: "False",
      reason: "CertificateExpired",
    });
    const expired = await template();
    expect(await issue(15)).toMatchObject({
      status: "True",
      message: expect.not.stringContaining("certificate"),
    });
    expect(await template()).not.toEqual(expired);
  });

  test("in Ceph are reported after the spec loses them, and refused without showing a secret", async () => {
    const { ready, change, options, setSecret } = await scene({
      gateway: { port: 80, rgwConfig: { "rgw max-chunk size": "8M" } },
      protocols: { swift: { urlPrefix: "old" } },
    });
    expect((await options()).sort()).toEqual([
      "rgw_max_chunk_size=8388608",
      "rgw_swift_url_prefix=old",
    ]);
    await change({ gateway: { rgwConfig: null }, protocols: null });
    expect((await options()).sort()).toEqual([
      "rgw_max_chunk_size=8388608",
      "rgw_swift_url_prefix=old",
    ]);
    expect((await ready())?.message).toContain(
      "to clear one, run ceph config rm client.rgw.it.a rgw_",
    );

    await setSecret("mine", { size: "sesame" });
    await change({
      gateway: { rgwConfigFromSecret: { rgw_max_chunk_size: { name: "mine", key: "size" } } },
    });
    expect((await ready())?.message).toBe(
      "Ceph refuses option rgw_max_chunk_size of the RGWs: EINVAL",
    );
  });

  describe("for Keystone", () => {
    const credentials = {
      OS_USERNAME: "rgw",
      OS_PASSWORD: "pass$name",
      OS_PROJECT_NAME: "service",
      OS_PROJECT_DOMAIN_NAME: "Default",
    };

    async function sceneWithKeystone() {
      const made = await scene();
      await made.setSecret("user", credentials);
      const keystone = { url: "http://a", serviceUserSecretName: "user", acceptedRoles: ["a"] };
      await made.change({ auth: { keystone } });
      return made;
    }

    test("give the RGWs the password as a file, in which Ceph replaces no $name", async () => {
      const { options, template } = await sceneWithKeystone();
      const { containers: [rgw] = [], volumes } = (await template())?.spec ?? {};
      const volume = volumes?.find(({ secret }) => secret?.secretName === "user");
      const mount = rgw?.volumeMounts?.find(({ name }) => name === volume?.name);

      expect(rgw?.args).toContain(
        `--rgw-keystone-admin-password-path=${mount?.mountPath}/OS_PASSWORD`,
      );
      expect(await options()).toContain("rgw_keystone_admin_user=rgw");
      expect((await options()).join()).not.toContain("pass$name");
    });

    test.each(["OS_PASSWORD", "OS_USERNAME"])("restart the RGWs for a new %s", async (variable) => {
      const { ready, template, setSecret } = await sceneWithKeystone();
      const before = await template();

      await setSecret("user", { ...credentials, [variable]: "another" });

      expect(await template()).not.toEqual(before);
      expect((await ready())?.status).toBe("True");
    });
  });

  test("for Keystone that were set by hand stay, but Rook's value does not override disableMultisiteSyncTraffic", async () => {
    const { world, ready, change, options } = await scene();
    const before = {
      rgw_keystone_admin_password: "sesame",
      rgw_keystone_url: "http://keystone",
      rgw_run_sync_thread: "true",
    };
    for (const [name, value] of Object.entries(before))
      await configSet(world.ceph.admin(), "client.rgw.it.a", name, value);

    await change({ gateway: { disableMultisiteSyncTraffic: true } });

    expect((await options()).sort()).toEqual([
      "rgw_keystone_admin_password=sesame",
      "rgw_keystone_url=http://keystone",
    ]);
    expect((await ready())?.message).toContain(
      "stay in Ceph: rgw_keystone_admin_password, rgw_keystone_url;",
    );
  });

  test("can be corrected while one of two RGWs cannot start", async () => {
    const { world, ready, change, template } = await scene();
    await change({ gateway: { hostNetwork: true, instances: 2 } });
    expect((await ready())?.message).toMatch(/ RGWs of it: 1 of 2 .*; rgw it cannot be scheduled/);
    await change({ gateway: { hostNetwork: false } });
    await world.settle();
    expect([(await ready())?.status, (await template())?.spec?.hostNetwork]).toEqual([
      "True",
      undefined,
    ]);
  });

  test("with external endpoints warn of HTTP beside a securePort, and keep their address", async () => {
    const externalRgwEndpoints = [{ ip: "192.0.2.1" }];
    const { world, ready, change } = await scene({
      gateway: { port: 7480, securePort: 7443, externalRgwEndpoints },
    });
    expect((await ready())?.message).toContain("remove gateway.port");
    expect((await world.kube.get(CephObjectStore, key))?.status?.info).toMatchObject({
      endpoint: "http://192.0.2.1:7480",
    });

    await change({ gateway: { port: null } });

    expect((await ready())?.message).not.toContain("warning");
  });

  test("with external endpoints create nothing, and ask for the keys", async () => {
    const { world, ready, pools, remove } = await scene({
      gateway: { port: 80, externalRgwEndpoints: [{ ip: "2001:db8::1" }] },
    });
    expect((await ready())?.message).toContain("needs the Secret rgw-admin-ops-user");
    expect([(await world.kube.get(CephObjectStore, key))?.status?.info, pools()]).toEqual([
      { endpoint: "http://[2001:db8::1]:80" },
      [],
    ]);
    await remove();
    expect(await world.names(CephObjectStore)).toEqual([]);
  });
});
