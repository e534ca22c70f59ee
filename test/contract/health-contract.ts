import { expect, test } from "@jest/globals";
import type { Status, ToldProblem } from "../../src/cli/diagnosis/decide.ts";
import type { Ceph } from "../../src/operator/ceph/ceph.ts";
import { healthDetail } from "../../src/operator/ceph/commands/health.ts";

/**
 * A healthy Ceph with mon a, and osd.0 to osd.2 on the hosts node1 to node3. Its pool `things` has
 * one PG.
 */
export interface HealthSubject {
  readonly ceph: Ceph;
  /** One run of `jackdaw status`, on a Kubernetes with the Pods of these daemons. */
  readonly look: () => Promise<Status>;
  /** Runs a line that the status offers. */
  readonly run: (line: string) => Promise<unknown>;
  /** Shortens the copy of an object on osd.1, and lets a scrub find that. */
  readonly truncateCopy: () => Promise<unknown>;
  /**
   * Changes a copy that has no checksum, so that no copy is to blame, and lets a scrub find that.
   */
  readonly changeCopy: () => Promise<unknown>;
  /** Leaves about 20% of the mon's disk free, or most of it. */
  readonly fillMonDisk: (isFull: boolean) => Promise<unknown>;
  readonly restartOsd: (id: number) => Promise<unknown>;
  readonly wait: (seconds: number) => Promise<unknown>;
}

const commandsOf = (problem: ToldProblem | undefined) =>
  problem?.remedy.flatMap(({ commands }) => commands) ?? [];

/** The problems, once they have these codes. */
async function awaitProblems(
  { look, wait }: Pick<HealthSubject, "look" | "wait">,
  codes: readonly string[],
  tries = 100,
): Promise<ToldProblem[]> {
  const found = (await look()).problems.filter(({ severity }) => severity !== "note");
  const isPending = tries > 0 && found.map(({ code }) => code).join() !== codes.join();
  if (isPending) return wait(2).then(() => awaitProblems({ look, wait }, codes, tries - 1));
  expect(found).toMatchObject(codes.map((code) => ({ code })));
  return found;
}

/**
 * What Ceph's health checks say in detail, what the status reads in that, and that its remedies end
 * them.
 */
export function healthContract(subject: () => HealthSubject): void {
  const problems = (...codes: string[]) => awaitProblems(subject(), codes);
  const follow = async (lines: readonly string[]) => {
    for (const line of lines) await subject().run(line);
    await problems();
  };

  test("a mon low on space is shown with its node and folder; more space ends it, and so does the offered limit", async () => {
    await subject().fillMonDisk(true);
    const [problem] = await problems("MON_DISK_LOW");

    expect(problem?.evidence).toEqual([
      expect.stringMatching(/^mon\.a has \d\d% avail$/),
      expect.stringMatching(
        /^mon\.a: node node\d, Pod rook-ceph-mon-a-\S+, directory \/var\/lib\/rook\/mon-a/,
      ),
    ]);
    await subject().fillMonDisk(false);
    await problems();

    await subject().fillMonDisk(true);
    expect(commandsOf((await problems("MON_DISK_LOW"))[0])).toHaveLength(1);
    await follow(commandsOf(problem));
  });

  test("flags of the cluster, of a host and of an OSD have the commands that remove them", async () => {
    const { ceph } = subject();
    await ceph.command({ prefix: "osd set", key: "noout" });
    await ceph.command({ prefix: "osd set-group", flags: "noout,noin", who: ["node2", "osd.0"] });
    const found = await problems("OSDMAP_FLAGS", "OSD_FLAGS");

    expect(found[1]?.evidence).toEqual(
      expect.arrayContaining(["osd.0 has flags noin,noout", "host node2 has flags noin,noout"]),
    );
    await follow(found.flatMap(commandsOf));
  });

  test("an OSD that noup keeps down is one problem, which its command ends", async () => {
    const { ceph } = subject();
    await ceph.command({ prefix: "osd set-group", flags: "noup", who: ["node3"] });
    await subject().restartOsd(2);
    const [problem] = await problems("OSDsKeptDown");

    expect((await healthDetail(ceph)).checks["OSD_DOWN"]?.detail).toEqual([
      { message: "osd.2 (root=default,host=node3) is down" },
    ]);
    expect(commandsOf(problem)).toEqual(["jackdaw tools ceph osd unset-group noup node3"]);
    await follow(commandsOf(problem));
  });

  test("an inconsistent PG is one fault with its pool and the bad copy's OSD, which the offered repair ends", async () => {
    await subject().truncateCopy();
    const [problem] = await problems("PG_DAMAGED");

    expect(problem).toMatchObject({
      severity: "fault",
      evidence: [
        expect.stringMatching(
          /^pg \d+\.0 is active\+clean\+inconsistent, acting \[\d,\d,\d\] \(pool things\)$/,
        ),
        expect.stringMatching(/^osd\.1: node node2, Pod rook-ceph-osd-1-\S+, disk \/dev\//),
      ],
      effects: ["Ceph reports OSD_SCRUB_ERRORS"],
    });
    expect(commandsOf(problem)).toEqual([
      expect.stringMatching(/^jackdaw tools ceph pg repair \d+\.0$/),
    ]);
    await follow(commandsOf(problem));
  });

  test("no repair is offered where Ceph cannot tell the good copy", async () => {
    await subject().changeCopy();
    const [problem] = await problems("PG_DAMAGED");

    expect(commandsOf(problem)).toEqual([
      expect.stringMatching(/^jackdaw tools rados list-inconsistent-obj \d+\.0$/),
    ]);
  });
}
