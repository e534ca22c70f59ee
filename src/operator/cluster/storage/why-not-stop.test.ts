import { describe, expect, test } from "@jest/globals";
import type { PoolDetail } from "../../ceph/commands/pool.ts";
import { whyNotStop } from "./why-not-stop.ts";

const pool = (id: number, pool_name: string, size: number, min_size: number): PoolDetail => ({
  pool: id,
  pool_name,
  size,
  min_size,
  type: 1,
  crush_rule: 0,
  pg_num: 8,
  pg_num_target: 8,
  pg_placement_num_target: 8,
  pg_autoscale_mode: "on",
  erasure_code_profile: "",
  application_metadata: {},
  create_time: "",
  flags_names: "",
  quota_max_bytes: 0,
  quota_max_objects: 0,
  fast_read: false,
});
const pools = [pool(1, ".mgr", 3, 2), pool(2, "rbd", 2, 2), pool(3, "scratch", 1, 1)];

describe("why an OSD must not stop", () => {
  test.each([
    [
      "names a pool without a spare copy, with the remedy",
      { bad_become_inactive: ["2.0", "2.1a"] },
      "2 PGs of pool rbd (size 2, min_size 2) would become inactive; raise its size or lower min_size",
    ],
    [
      "offers what can work for a pool with one copy",
      { bad_become_inactive: ["3.0"] },
      "1 PG of pool scratch (size 1, min_size 1) would become inactive; raise its replicated.size, or if no object describes it, run ceph osd pool set scratch size 2 && ceph osd pool set scratch min_size 1, and once its PGs are clean, run ceph osd pool set scratch size 3 && ceph osd pool set scratch min_size 2; or set skipUpgradeChecks: then its clients wait while the OSD restarts",
    ],
    [
      "names a pool with missing copies",
      { bad_become_inactive: ["1.0"] },
      "1 PG of pool .mgr (size 3, min_size 2) would become inactive, because replicas are missing",
    ],
    [
      "names the pool of inactive PGs",
      { bad_already_inactive: ["1.0"] },
      "1 PG of pool .mgr (size 3, min_size 2) is already inactive",
    ],
    [
      "names PGs whose state the mgr does not know yet",
      { unknown_pgs: ["1.0", "2.0"] },
      "the mgr does not know the state of 1 PG of pool .mgr (size 3, min_size 2) yet; the mgr does not know the state of 1 PG of pool rbd (size 2, min_size 2) yet",
    ],
    [
      "names the PG of a deleted pool",
      { bad_no_pool_pgs: ["9.3"] },
      "no pool is known for 1 PG (9.3)",
    ],
    ["quotes Ceph's own message without a report", {}, "unsafe to stop osd(s) at this time"],
  ])("%s", (_what, report, expected) => {
    expect(
      whyNotStop({ type: "refused", words: "unsafe to stop osd(s) at this time", report }, pools),
    ).toBe(`Ceph says it is not ok to stop: ${expected}`);
  });

  test("reports an mgr that does not answer", () => {
    expect(whyNotStop({ type: "noAnswer", words: "no answer within 5 s" }, pools)).toBe(
      "the active mgr does not answer whether it is safe to stop: no answer within 5 s",
    );
  });
});
