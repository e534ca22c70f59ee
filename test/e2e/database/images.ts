import { join } from "node:path";
import { run } from "../support/run.ts";
import { testCluster, top } from "../support/test-cluster.ts";

async function derive(suite: "sid" | "trixie", tag: string, script: string): Promise<string> {
  const program = join(top, "test/cluster/derived-image");
  return (await run(program, [suite, tag, script], { seconds: 900 })).trim();
}

/** Each function builds an image from Debian's packages, unless it exists, and gives its tar. */
export const images = {
  /** PostgreSQL needs a name for its user. */
  postgres: () =>
    derive(
      "sid",
      "docker.io/jackdaw/postgres:test",
      `add postgresql
      rm -r /var/lib/postgresql/*
      ln -s /usr/lib/postgresql/*/bin/* /usr/local/bin/
      id 999 || useradd --uid 999 database`,
    ),

  client: () =>
    derive("sid", "docker.io/jackdaw/witness:test", "add python3-psycopg2 python3-boto3"),

  /**
   * Replaces the nodes' Ceph 18. No module of its mgr can import Debian's bcrypt, so CephFS would
   * have no volumes. Only the dashboard's passwords need that import.
   */
  ceph18: async () =>
    derive(
      "trixie",
      await testCluster.cephImage("trixie"),
      "sed -i '/^import bcrypt$/d' /usr/share/ceph/mgr/mgr_util.py",
    ),
};
