import { clientRows } from "./guards/clients.ts";
import { filesystemRows } from "./guards/filesystems.ts";
import { monRows } from "./guards/mons.ts";
import { osdRows } from "./guards/osds.ts";
import { poolRows } from "./guards/pools.ts";
import type { GuardSubject } from "./guards/subject.ts";

/**
 * The answers of Ceph on which guards, fences and destructive steps rest, as far as they need
 * clients, data or stopped daemons. docs/develop/safety.md says who relies on which. The tests run
 * in order, and leave a broken cluster.
 */
export function guardContract(
  subject: () => GuardSubject,
  mgr: { readonly hasSubvolumes: boolean },
): void {
  poolRows(subject);
  clientRows(subject);
  filesystemRows(subject, mgr);
  monRows(subject);
  osdRows(subject);
}
