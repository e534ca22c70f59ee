import { deriveImage } from "../support/derived-image.ts";
import { testCluster } from "../support/test-cluster.ts";

/** Each function builds an image from Debian's packages, unless it exists, and gives its tar. */
export const images = {
  /** PostgreSQL needs a name for its user. */
  postgres: () =>
    deriveImage(
      "sid",
      "docker.io/jackdaw/postgres:test",
      `add postgresql
      rm -r /var/lib/postgresql/*
      ln -s /usr/lib/postgresql/*/bin/* /usr/local/bin/
      id 999 || useradd --uid 999 database`,
    ),

  client: () =>
    deriveImage("sid", "docker.io/jackdaw/witness:test", "add python3-psycopg2 python3-boto3"),

  /**
   * Replaces the nodes' Ceph 18. No module of its mgr can import Debian's bcrypt, so CephFS would
   * have no volumes. Only the dashboard's passwords need that import.
   */
  ceph18: async () =>
    deriveImage(
      "trixie",
      await testCluster.cephImage("trixie"),
      "sed -i '/^import bcrypt$/d' /usr/share/ceph/mgr/mgr_util.py",
    ),
};
