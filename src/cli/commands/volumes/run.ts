import { stringify } from "yaml";
import {
  isDnsLabel,
  isDnsSubdomain,
  type KubeReader,
  PersistentVolumeClaim,
  StorageClass,
  systemClock,
  VolumeAttachment,
} from "../../../library/kube/index.ts";
import type { Ceph } from "../../../operator/ceph/ceph.ts";
import { withCeph } from "../../cluster/connect.ts";
import type { Io } from "../../frame/command.ts";
import { formatJson, printable } from "../../frame/printable.ts";
import { readTimeout, SettingsError, type Switches, type Texts } from "../../frame/read-flags.ts";
import { confirmationFor, screenOf, wrap } from "../../frame/terminal.ts";
import { observeBuckets, planBuckets, returnBucket } from "./buckets.ts";
import { decideVolumes } from "./decide.ts";
import { decideLoad, isIncomplete, type Load } from "./decide-load.ts";
import {
  explainBucketPlan,
  explainNoVolumes,
  explainUnread,
  explainVolumePlan,
  type Finding,
} from "./explain.ts";
import { explainLoad, formatLoad } from "./explain-load.ts";
import { explainUsage, formatUsage } from "./explain-usage.ts";
import { formatVolumes, type VolumeRow, volumeRows } from "./list.ts";
import { mountPlaces } from "./mount-places.ts";
import { type Inventory, observeVolumes } from "./observe.ts";
import { observeLoad } from "./observe-load.ts";
import { progressOn } from "./progress.ts";
import { type Measured, measureVolumes } from "./usage.ts";

type Where = Texts<"namespace" | "kubeconfig" | "context">;
type Lists<Name extends string> = Readonly<Record<Name, readonly string[]>>;

/** The exit code of a command that could not read everything. */
const incomplete = 2;

function write(
  stream: Io["stderr"] | Io["stdout"],
  { env }: Io,
  findings: readonly Finding[],
): void {
  const { width } = screenOf(stream, env);
  const blocks = printable(findings).map(({ text, items }) =>
    [wrap(text, width), ...items.map((item) => wrap(item, width, "  ", "    "))].join("\n"),
  );
  if (blocks.length > 0) stream.write(`${blocks.join("\n\n")}\n`);
}

const isClaimKey = (text: string): boolean => {
  const [namespace = "", name = "", ...more] = text.split("/");
  return isDnsLabel(namespace) && isDnsSubdomain(name) && more.length === 0;
};

/** Kubernetes allows ReadWriteOncePod only alone. */
export const accessFlag = {
  flag: "access",
  form: "VOLUME=ReadWriteOncePod, or VOLUME=MODE,MODE with ReadWriteOnce, ReadWriteMany and ReadOnlyMany",
  isValid: (text: string) =>
    text === "ReadWriteOncePod" ||
    text
      .split(",")
      .every((mode) => ["ReadWriteOnce", "ReadWriteMany", "ReadOnlyMany"].includes(mode)),
} as const;

/**
 * Reads the values of a flag of the form `NAME=VALUE`. A name may begin with its pool, as the
 * command prints it.
 *
 * @throws SettingsError for another form, or a name that is not `known`
 */
export function readPairs(
  {
    flag,
    form,
    isValid,
  }: { readonly flag: string; readonly form: string; readonly isValid: (value: string) => boolean },
  given: readonly string[],
  known: readonly string[],
): Map<string, string> {
  const pairs = given.map((pair) => {
    const [, name, value = ""] = /^(?:[^=]*\/)?([^=/]+)=(.*)$/.exec(pair) ?? [];
    if (name === undefined || !isValid(value))
      throw new SettingsError(`--${flag} is "${pair}"; write it as ${form}`);
    if (!known.includes(name))
      throw new SettingsError(
        `--${flag} specifies "${name}", which the command has not found; run it without the flag to see the names`,
      );
    return [name, value] as const;
  });
  return new Map(pairs);
}

/** Runs `jackdaw volumes`; resolves to the exit code. */
export function runVolumes(
  flags: Where & Texts<"output" | "timeout"> & Switches<"usage" | "io">,
  io: Io,
): Promise<number> {
  if (flags.io && flags.usage)
    throw new SettingsError("--io would count the reads of --usage; run one after the other");
  if (flags.io && flags.timeout !== undefined)
    throw new SettingsError(
      "--timeout limits only --usage, and --io takes about 20 s; leave it out",
    );
  if (flags.timeout !== undefined && !flags.usage)
    throw new SettingsError("--timeout limits only the measuring; add --usage, or leave it out");
  const timeoutMs = readTimeout(flags.timeout ?? "2m");
  return withCeph(flags, io, async (kube, ceph, namespace) => {
    const [inventory, attachments] = await Promise.all([
      observeVolumes(kube, ceph, namespace),
      kube.list(VolumeAttachment),
    ]);
    const rows = volumeRows(inventory, attachments);
    if (flags.io) {
      const load = await measureLoad(kube, ceph, rows, inventory, io);
      return printLoad(load, inventory, { io, namespace, output: flags.output });
    }
    const measured = flags.usage
      ? await measureWithProgress(ceph, rows, inventory, { io, timeoutMs })
      : undefined;
    const { unread } = measured ?? inventory;
    const notes = explainUnread({ ...inventory, unread });
    if (flags.output === "json") io.print(formatJson(measured ?? { volumes: rows, unread }));
    else {
      const screen = screenOf(io.stdout, io.env);
      const isWide = flags.output === "wide";
      if (rows.length === 0) notes.push(explainNoVolumes(namespace));
      else if (measured === undefined) io.print(formatVolumes(rows, screen, isWide));
      else io.print(formatUsage(measured.volumes, screen, isWide));
      if (measured !== undefined) notes.unshift(...explainUsage(measured));
      const text = `No PersistentVolume refers to the volumes in the state NoPV. To use them again, run: ${io.program} recover volumes`;
      if (inventory.orphans.length > 0) notes.push({ text, items: [] });
    }
    write(io.stderr, io, notes);
    return unread.length > 0 || (measured?.late ?? 0) > 0 ? incomplete : 0;
  });
}

async function measureWithProgress(
  ceph: Ceph,
  rows: readonly VolumeRow[],
  { unread }: Inventory,
  { io, timeoutMs }: { readonly io: Io; readonly timeoutMs: number },
): Promise<Measured> {
  const clock = systemClock;
  const { show, end } = progressOn(io.stderr, () => clock.now());
  const onProgress = (done: number, all: number) =>
    show(`Measured ${done} of ${all} images and subvolumes`);
  return measureVolumes(ceph, rows, unread, { clock, timeoutMs, onProgress }).finally(end);
}

async function measureLoad(
  kube: KubeReader,
  ceph: Ceph,
  rows: readonly VolumeRow[],
  { volumes }: Inventory,
  io: Io,
): Promise<Load> {
  const places = mountPlaces(rows, volumes);
  const clock = systemClock;
  const { show, end } = progressOn(io.stderr, () => clock.now());
  const began = clock.now();
  const ticker = setInterval(() => {
    const seconds = Math.round((clock.now() - began) / 1000);
    show(`Counting reads and writes: ${seconds} s${seconds <= 25 ? " of about 20 s" : ""}`);
  }, 100);
  try {
    return decideLoad(rows, places, await observeLoad(kube, ceph, rows, places, clock));
  } finally {
    clearInterval(ticker);
    end();
  }
}

/** Returns the exit code. */
function printLoad(
  load: Load,
  { unread }: Inventory,
  { io, namespace, output }: Texts<"output"> & { readonly io: Io; readonly namespace: string },
): number {
  const notes = explainUnread({ unread });
  if (output === "json") io.print(formatJson({ ...load, unread }));
  else if (load.volumes.length === 0) notes.push(explainNoVolumes(namespace));
  else {
    io.print(formatLoad(load.volumes, screenOf(io.stdout, io.env), output === "wide"));
    notes.unshift(...explainLoad(load));
  }
  write(io.stderr, io, notes);
  return unread.length > 0 || isIncomplete(load) ? incomplete : 0;
}

/** Runs `jackdaw recover volumes`, which changes nothing; resolves to the exit code. */
export function runRecoverVolumes(
  flags: Where & Lists<"claim" | "class" | "mode" | "access">,
  io: Io,
): Promise<number> {
  return withCeph(flags, io, async (kube, ceph, namespace) => {
    const inventory = await observeVolumes(kube, ceph, namespace);
    const [claims, classes] = await Promise.all([
      kube.list(PersistentVolumeClaim),
      kube.list(StorageClass),
    ]);
    // the same flags still work after their PersistentVolumes were applied
    const names = [...inventory.orphans, ...inventory.referred.values()].map(({ name }) => name);
    const isMode = (mode: string) => mode === "Block" || mode === "Filesystem";
    const plan = decideVolumes(
      { ...inventory, claims, classes },
      {
        claims: readPairs(
          { flag: "claim", form: "VOLUME=NAMESPACE/NAME", isValid: isClaimKey },
          flags.claim,
          names,
        ),
        classes: readPairs(
          { flag: "class", form: "VOLUME=CLASS", isValid: isDnsSubdomain },
          flags.class,
          names,
        ),
        modes: readPairs(
          { flag: "mode", form: "VOLUME=Block or VOLUME=Filesystem", isValid: isMode },
          flags.mode,
          names,
        ),
        access: readPairs(accessFlag, flags.access, names),
      },
    );
    // kubectl reads YAML 1.1, in which a name such as `no` needs quotes
    io.print(
      plan.volumes
        .map(
          (volume) =>
            `---\n${stringify(volume, { version: "1.1", lineWidth: 0, aliasDuplicateObjects: false })}`,
        )
        .join(""),
    );
    write(io.stderr, io, [...explainUnread(inventory), ...explainVolumePlan(plan)]);
    return inventory.unread.length > 0 ? incomplete : 0;
  });
}

/** Runs `jackdaw recover buckets`; resolves to the exit code: 1 if the user has declined. */
export function runRecoverBuckets(
  flags: Where & Lists<"claim" | "only"> & Switches<"dry-run" | "yes">,
  io: Io,
): Promise<number> {
  const confirm = confirmationFor(flags, io);
  const invalid = flags.only.find((it) => !isDnsLabel(it) && !isClaimKey(it));
  if (invalid !== undefined)
    throw new SettingsError(`--only is "${invalid}"; write it as NAMESPACE or NAMESPACE/NAME`);
  return withCeph(flags, io, async (kube, ceph, namespace) => {
    const world = await observeBuckets(kube, ceph, namespace);
    const text = "The command cannot read all stores. Run it again when these are Ready:";
    if (world.unread.length > 0) write(io.stderr, io, [{ text, items: world.unread }]);
    const names = world.buckets.map(({ bucket }) => bucket.bucket);
    const claims = readPairs(
      { flag: "claim", form: "BUCKET=NAMESPACE/NAME", isValid: isClaimKey },
      flags.claim,
      names,
    );
    const plan = await planBuckets(kube, world, { claims, only: flags.only });
    write(io.stdout, io, explainBucketPlan(plan));
    if (plan.returns.length > 0 && !flags["dry-run"]) {
      if (!(await confirm())) return 1;
      for (const each of plan.returns) await returnBucket(kube, ceph, each);
      write(io.stdout, io, [
        {
          text: "Done. The operator gives each of these bucket claims its keys as soon as the claim exists.",
          items: [],
        },
      ]);
    }
    return world.unread.length > 0 ? incomplete : 0;
  });
}
