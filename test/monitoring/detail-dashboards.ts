/**
 * A panel: its title, Grafana's unit, and its queries by their legends. `{}` in a query selects the
 * series of the chosen cluster and items.
 */
type Graph = readonly [title: string, unit: string, queries: Readonly<Record<string, string>>];

interface Board {
  readonly name: string;
  readonly title: string;
  /** The label and the metric from which the variable `item` gets its values. */
  readonly items: { readonly title: string; readonly label: string; readonly metric: string };
  readonly graphs: readonly Graph[];
}

const rate = (metric: string) => `rate(${metric}{}[$__rate_interval])`;

/** Two mgrs may report the same series after a failover, so the highest counts. */
function byLabel(label: string) {
  const each = (query: string) => `max by (${label}) (${query})`;
  return {
    gauge: (metric: string) => each(`${metric}{}`),
    perSecond: (metric: string) => each(rate(metric)),
    latency: (metric: string) =>
      `${each(rate(`${metric}_sum`))} / ${each(rate(`${metric}_count`))}`,
  };
}

const daemon = byLabel("ceph_daemon");
const rgw = byLabel("instance_id");
const pool = byLabel("pool_id");

/** Only the metadata has the name of a pool; its other series have its id. */
const ofPool = (query: string) =>
  `(${query.replaceAll("{}", '{cluster="$cluster"}')}) * on (pool_id) group_left (name) max by (pool_id, name) (ceph_pool_metadata{})`;

const one = "{{ceph_daemon}}";
const readAndWrite = (
  legend: string,
  query: (metric: string) => string,
  read: string,
  write: string,
) => ({
  [`${legend} read`]: query(read),
  [`${legend} write`]: query(write),
});
const versions = (metric: string, label = "ceph_daemon", selector = "{}"): Graph => [
  "Versions",
  "none",
  {
    "{{ceph_version}}": `count by (ceph_version) (max by (${label}, ceph_version) (${metric}${selector}))`,
  },
];
const poolRate = (metric: string) => ofPool(pool.perSecond(metric));
const image = (metric: string) =>
  `max by (pool, image) (ceph_rbd_mirror_snapshot_image_${metric}_timestamp{})`;

const boards: readonly Board[] = [
  {
    name: "osds",
    title: "OSDs",
    items: { title: "OSD", label: "ceph_daemon", metric: "ceph_osd_up" },
    graphs: [
      [
        "Down or out",
        "none",
        {
          [`${one} down`]: `1 - ${daemon.gauge("ceph_osd_up")} > 0`,
          [`${one} out`]: `1 - ${daemon.gauge("ceph_osd_in")} > 0`,
        },
      ],
      [
        "Used space",
        "percentunit",
        {
          [one]: `${daemon.gauge("ceph_osd_stat_bytes_used")} / ${daemon.gauge("ceph_osd_stat_bytes")}`,
        },
      ],
      ["PGs", "none", { [one]: daemon.gauge("ceph_osd_numpg") }],
      ["Write latency of the disk", "ms", { [one]: daemon.gauge("ceph_osd_commit_latency_ms") }],
      ["Requests", "iops", readAndWrite(one, daemon.perSecond, "ceph_osd_op_r", "ceph_osd_op_w")],
      [
        "Throughput",
        "binBps",
        readAndWrite(one, daemon.perSecond, "ceph_osd_op_r_out_bytes", "ceph_osd_op_w_in_bytes"),
      ],
      [
        "Latency of requests",
        "s",
        readAndWrite(one, daemon.latency, "ceph_osd_op_r_latency", "ceph_osd_op_w_latency"),
      ],
      versions("ceph_osd_metadata"),
    ],
  },
  {
    name: "pools",
    title: "Pools",
    items: { title: "Pool", label: "name", metric: "ceph_pool_metadata" },
    graphs: [
      ["Used space", "percentunit", { "{{name}}": ofPool(pool.gauge("ceph_pool_percent_used")) }],
      [
        "Data and quota",
        "bytes",
        {
          "{{name}}": ofPool(pool.gauge("ceph_pool_stored")),
          "{{name}} quota": `${ofPool(pool.gauge("ceph_pool_quota_bytes"))} > 0`,
        },
      ],
      [
        "Free space for more data",
        "bytes",
        { "{{name}}": ofPool(pool.gauge("ceph_pool_max_avail")) },
      ],
      [
        "Objects and quota",
        "short",
        {
          "{{name}}": ofPool(pool.gauge("ceph_pool_objects")),
          "{{name}} quota": `${ofPool(pool.gauge("ceph_pool_quota_objects"))} > 0`,
        },
      ],
      ["Requests", "iops", readAndWrite("{{name}}", poolRate, "ceph_pool_rd", "ceph_pool_wr")],
      [
        "Throughput",
        "binBps",
        readAndWrite("{{name}}", poolRate, "ceph_pool_rd_bytes", "ceph_pool_wr_bytes"),
      ],
      [
        "PGs that are not clean",
        "none",
        {
          "{{name}} inactive": `${ofPool(`${pool.gauge("ceph_pg_total")} - ${pool.gauge("ceph_pg_active")}`)} > 0`,
          "{{name}} degraded": `${ofPool(pool.gauge("ceph_pg_degraded"))} > 0`,
        },
      ],
      [
        "Recovery",
        "binBps",
        { "{{name}}": ofPool(pool.gauge("ceph_pool_recovering_bytes_per_sec")) },
      ],
    ],
  },
  {
    name: "rgws",
    title: "Object gateways",
    items: { title: "RGW", label: "instance_id", metric: "ceph_rgw_req" },
    graphs: [
      ["Requests", "reqps", { "{{instance_id}}": rgw.perSecond("ceph_rgw_req") }],
      ["Aborted requests", "reqps", { "{{instance_id}}": rgw.perSecond("ceph_rgw_failed_req") }],
      [
        "Open requests",
        "none",
        {
          "{{instance_id}} queue": rgw.gauge("ceph_rgw_qlen"),
          "{{instance_id}} active": rgw.gauge("ceph_rgw_qactive"),
        },
      ],
      // the RGWs of a store share their name, and the mgr's ids for them are not those of
      // ceph-exporter
      versions("ceph_rgw_metadata", "instance_id", '{cluster="$cluster"}'),
    ],
  },
  {
    name: "mdss",
    title: "Metadata servers",
    items: { title: "MDS", label: "ceph_daemon", metric: "ceph_mds_metadata" },
    graphs: [
      ["Requests", "reqps", { [one]: daemon.perSecond("ceph_mds_request") }],
      ["Latency of replies", "s", { [one]: daemon.latency("ceph_mds_reply_latency") }],
      ["Clients", "none", { [one]: daemon.gauge("ceph_mds_sessions_session_count") }],
      ["Capabilities that clients hold", "short", { [one]: daemon.gauge("ceph_mds_caps") }],
      ["Inodes in the cache", "short", { [one]: daemon.gauge("ceph_mds_inodes") }],
      versions("ceph_mds_metadata"),
    ],
  },
  {
    name: "mirroring",
    title: "Mirroring",
    items: {
      title: "Pool",
      label: "pool",
      metric: "ceph_rbd_mirror_snapshot_image_local_timestamp",
    },
    graphs: [
      ["Age of each image's copy", "s", { "{{pool}}/{{image}}": `time() - ${image("local")}` }],
      [
        "Lag behind the newest snapshot",
        "s",
        { "{{pool}}/{{image}}": `${image("remote")} - ${image("local")}` },
      ],
      ["Mirrored images", "none", { "{{pool}}": `count by (pool) (${image("local")})` }],
      [
        "Failed syncs of file systems",
        "none",
        {
          "{{source_filesystem}}":
            'sum by (source_filesystem) (increase(ceph_cephfs_mirror_peers_sync_failures{cluster="$cluster"}[$__rate_interval]))',
        },
      ],
    ],
  },
];

const datasource = { type: "prometheus", uid: "${datasource}" };

function variable(name: string, label: string, query: string) {
  return {
    name,
    label,
    type: "query",
    datasource,
    query: { query, refId: name },
    refresh: 2,
    sort: 3,
  };
}

/** The JSON of a dashboard, with one line for each panel. */
function linesOf({ name, title, items, graphs }: Board): string[] {
  const selector = `{cluster="$cluster",${items.label}=~"$item"}`;
  const item = variable(
    "item",
    items.title,
    `label_values(${items.metric}{cluster="$cluster"}, ${items.label})`,
  );
  const list = [
    { name: "datasource", label: "Data source", type: "datasource", query: "prometheus" },
    variable("cluster", "Cluster", "label_values(ceph_health_status, cluster)"),
    {
      ...item,
      multi: true,
      includeAll: true,
      allValue: ".*",
      current: { text: "All", value: "$__all" },
    },
  ];
  const head = {
    uid: `jackdaw-ceph-${name}`,
    title: `Ceph: ${title}`,
    tags: ["ceph"],
    schemaVersion: 39,
    refresh: "30s",
    time: { from: "now-6h", to: "now" },
    links: [
      { type: "dashboards", tags: ["ceph"], title: "Ceph", asDropdown: true, keepTime: true },
    ],
    templating: { list },
  };
  const panels = graphs.map(([title, unit, queries], index) => ({
    id: index + 1,
    type: "timeseries",
    title,
    gridPos: { x: (index % 2) * 12, y: Math.floor(index / 2) * 8, w: 12, h: 8 },
    datasource,
    targets: Object.entries(queries).map(([legendFormat, query], at) => ({
      refId: String.fromCodePoint(65 + at),
      legendFormat,
      expr: query.replaceAll("{}", () => selector),
    })),
    fieldConfig: { defaults: { unit, min: 0 }, overrides: [] },
  }));
  const last = panels.length - 1;
  return [
    `${JSON.stringify(head).slice(0, -1)},"panels":[`,
    ...panels.map((each, at) => `${JSON.stringify(each)}${at < last ? "," : ""}`),
    "]}",
  ];
}

/**
 * The manifest with the dashboards of single OSDs, pools, RGWs, MDSs and mirroring, by its path.
 */
export function dashboardFiles(): Readonly<Record<string, string>> {
  const maps = boards.map((board) =>
    [
      "apiVersion: v1",
      "kind: ConfigMap",
      "metadata:",
      `  name: ceph-${board.name}-dashboard`,
      "  namespace: rook-ceph",
      "  labels:",
      '    grafana_dashboard: "1"',
      "  annotations:",
      "    kustomize.toolkit.fluxcd.io/substitute: disabled",
      "data:",
      `  ceph-${board.name}.json: |`,
      ...linesOf(board).map((line) => `    ${line}`),
    ].join("\n"),
  );
  const head =
    "# Grafana dashboards for the parts of a Ceph cluster. Generated by `make manifests` from test/monitoring/detail-dashboards.ts; do not edit.";
  return {
    "manifests/monitoring/ceph-detail-dashboards.yaml": `${head}\n${maps.join("\n---\n")}\n`,
  };
}
