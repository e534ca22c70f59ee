import { type CephCall, type CephRefusal, client } from "./ceph-refusal.ts";

const create = (namespace: string, pool = "table-rbd"): CephCall =>
  client("rbd namespace create", { pool, namespace });
const remove = (namespace: string, pool = "table-rbd"): CephCall =>
  client("rbd namespace remove", { pool, namespace });
const made = (namespace: string) => ({ after: [remove(namespace)] });

/** What RBD's clients say to commands that no daemon has. */
export const rbdRefusals: readonly CephRefusal[] = [
  { name: "a RADOS namespace", call: create("table-new"), says: "taken", ...made("table-new") },
  {
    name: "a RADOS namespace again",
    before: [create("table-a")],
    call: create("table-a"),
    says: "EEXIST",
    ...made("table-a"),
  },
  { name: "a RADOS namespace without a name", call: create(""), says: "EINVAL" },
  {
    name: "a RADOS namespace with a blank",
    call: create("table a"),
    says: "taken",
    ...made("table a"),
  },
  {
    name: "a RADOS namespace with a slash",
    call: create("table/a"),
    says: "taken",
    ...made("table/a"),
  },
  {
    name: "a RADOS namespace with a long name",
    call: create("a".repeat(240)),
    says: "taken",
    ...made("a".repeat(240)),
  },
  {
    name: "a RADOS namespace with a name that is too long",
    call: create("a".repeat(300)),
    says: "EUNKNOWN",
  },
  {
    name: "a RADOS namespace of a pool that is not there",
    call: create("table-new", "nowhere"),
    says: "ENOENT",
  },
  {
    name: "a RADOS namespace of an erasure coded pool",
    call: create("table-new", "table-coded"),
    says: "EOPNOTSUPP",
  },
  { name: "a RADOS namespace removed that is not there", call: remove("nowhere"), says: "ENOENT" },
  { name: "a RADOS namespace without a name removed", call: remove(""), says: "EINVAL" },
  {
    name: "a RADOS namespace removed",
    before: [create("table-gone")],
    call: remove("table-gone"),
    says: "taken",
  },
  {
    name: "a group of images removed that is not there",
    before: [create("table-groups")],
    call: client("rbd group rm", {
      pool: "table-rbd",
      namespace: "table-groups",
      group: "nowhere",
    }),
    says: "taken",
    ...made("table-groups"),
  },
  {
    name: "a snapshot removed of an image that is not there",
    before: [create("table-snapshots")],
    call: client("rbd snap rm", {
      pool: "table-rbd",
      namespace: "table-snapshots",
      image_id: "1",
      snap_id: 1,
    }),
    says: "ENOENT",
    ...made("table-snapshots"),
  },
  {
    name: "an object removed that is not there",
    call: client("rados rm", { pool: "table-rbd", namespace: "table-objects", objname: "nowhere" }),
    says: "ENOENT",
  },
];
