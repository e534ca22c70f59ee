import type { Ceph, CephConnector, CephIdentity } from "./ceph.ts";

/** A connection that reports whether it is still open. */
export interface CachedConnection extends Ceph {
  readonly closed: boolean;
}

/**
 * A connector that keeps one connection for each namespace. A new identity replaces the connection
 * and closes the previous one.
 */
export function createConnectionCache(
  make: (identity: CephIdentity) => CachedConnection,
): CephConnector {
  const connections = new Map<string, { identity: CephIdentity; connection: CachedConnection }>();
  return {
    connect(identity) {
      const known = connections.get(identity.namespace);
      if (known !== undefined && !known.connection.closed && sameIdentity(known.identity, identity))
        return known.connection;
      void known?.connection.close();
      const connection = make(identity);
      connections.set(identity.namespace, { identity, connection });
      return connection;
    },
    async release(namespace) {
      const known = connections.get(namespace);
      connections.delete(namespace);
      await known?.connection.close();
    },
    async close() {
      const open = [...connections.values()];
      connections.clear();
      await Promise.all(open.map(({ connection }) => connection.close()));
    },
  };
}

/** Whether two identities have the same cluster, addresses and user. */
function sameIdentity(a: CephIdentity, b: CephIdentity): boolean {
  return a.fsid === b.fsid && a.monHost === b.monHost && a.user === b.user && a.key === b.key;
}
