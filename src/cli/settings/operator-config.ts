import {
  type Clock,
  ConfigMap,
  ConfigurationError,
  type FollowOptions,
  followObject,
  isKubeError,
  type KubeReader,
  type Logger,
} from "../../library/kube/index.ts";
import { SettingsError } from "../frame/read-flags.ts";
import { actingKeys, idleKeys, problemsOf } from "./keys.ts";
import type { Settings } from "./settings.ts";

/**
 * The ConfigMap with settings in the operator's namespace; Rook's name, which its charts and its
 * kubectl plugin use.
 */
export const configName = "rook-ceph-operator-config";

/** Milliseconds between two looks at the ConfigMap, if the operator cannot watch it. */
const againMs = 10_000;
/** The same, while the operator cannot start without it. */
const awaitedMs = 3_000;

/** The settings of the operator, including those from its ConfigMap. */
export interface OperatorConfig {
  /** The settings as last read. */
  readonly current: () => Settings;
  /**
   * Reads the ConfigMap. Returns whether it has changed. An invalid value leaves its setting as it
   * is, an unreadable ConfigMap all of them.
   */
  refresh(): Promise<boolean>;
  /** Reads it until it can be read, or does not exist; false if the signal aborts first. */
  waitUntilRead(signal: AbortSignal): Promise<boolean>;
  /** Why the ConfigMap could not be read the last time. */
  readonly trouble: () => string | undefined;
  /** Watches it until the signal aborts, and calls `onChange` after each change. */
  follow(watcher: FollowOptions["kube"], onChange: () => void, signal: AbortSignal): Promise<void>;
}

export interface OperatorConfigOptions {
  /** Reads the settings with these additional variables. @throws SettingsError */
  readonly read: (config: Readonly<Record<string, string>>) => Settings;
  /** The operator's variables; the log names those of Rook that have no effect. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly kube: Pick<KubeReader, "get">;
  readonly clock: Clock;
  readonly log: Logger;
}

/**
 * Creates the settings from flags, from the ConfigMap, and from the environment, in this order of
 * precedence.
 *
 * @throws SettingsError if flags or environment are invalid
 */
export function createOperatorConfig({
  read,
  env = {},
  kube,
  clock,
  log,
}: OperatorConfigOptions): OperatorConfig {
  let settings = read({});
  warnOfVariables(env, log);
  let seen: string | undefined;
  let trouble: string | undefined;
  let valid: Readonly<Record<string, string>> = {};
  const take = (data: Readonly<Record<string, string>>): void => {
    for (const { key, value, instead } of problemsOf(data)) {
      // the log hides fields named `key`; and the value of an unknown key may be a secret
      const known = Object.hasOwn(idleKeys, key) ? { value } : {};
      log.warn("Setting without effect", {
        configMap: configName,
        setting: key,
        ...known,
        instead,
      });
    }
    valid = validOf(data, valid, { read, log });
    settings = read(valid);
  };
  const config: OperatorConfig = {
    current: () => settings,
    trouble: () => trouble,
    refresh: async () => {
      let data: Readonly<Record<string, string>>;
      try {
        data = (await kube.get(ConfigMap, keyIn(settings)))?.data ?? {};
        trouble = undefined;
      } catch (error) {
        // credentials can fail for a moment, for example those of an external program
        if (!isKubeError(error) && !(error instanceof ConfigurationError)) throw error;
        trouble = `Cannot read ConfigMap ${configName}, which can contain settings: ${error.message}`;
        log.debug(trouble);
        return false;
      }
      const text = JSON.stringify(
        Object.entries(data).sort(([one], [other]) => (one < other ? -1 : 1)),
      );
      if (text === seen) return false;
      seen = text;
      take(data);
      return true;
    },
    waitUntilRead: async (signal) => {
      while (!signal.aborted) {
        await config.refresh();
        if (trouble === undefined) return true;
        log.warn("Waiting for the settings", { trouble });
        await clock.sleep(awaitedMs, signal).catch(() => {});
      }
      return false;
    },
    follow: (watcher, onChange, signal) => {
      const look = async () => {
        if (await config.refresh()) onChange();
        return trouble === undefined ? "done" : "again";
      };
      return followObject(
        { kube: watcher, kind: ConfigMap, key: keyIn(settings), clock, againMs, look },
        signal,
      );
    },
  };
  return config;
}

function warnOfVariables(env: Readonly<Record<string, string | undefined>>, log: Logger): void {
  const ofRook = Object.keys(idleKeys).flatMap((key) =>
    env[key] ? [[key, env[key]] as const] : [],
  );
  for (const { key, value, instead } of problemsOf(Object.fromEntries(ofRook)))
    log.warn("Setting without effect", { variable: key, value, instead });
}

const keyIn = ({ namespace }: Settings) => ({ namespace, name: configName });

/**
 * The valid settings of the ConfigMap. One that has become invalid keeps its value of `before`,
 * because another one could restart daemons.
 */
function validOf(
  data: Readonly<Record<string, string>>,
  before: Readonly<Record<string, string>>,
  { read, log }: Pick<OperatorConfigOptions, "read" | "log">,
): Readonly<Record<string, string>> {
  const valid: Record<string, string> = {};
  for (const [key, value] of Object.entries(data).filter(([name]) => actingKeys.includes(name)))
    try {
      read({ [key]: value });
      valid[key] = value;
    } catch (error) {
      if (!(error instanceof SettingsError)) throw error;
      log.error("Invalid setting; it remains as it was", {
        configMap: configName,
        setting: key,
        error: error.message,
      });
      if (before[key] !== undefined) valid[key] = before[key];
    }
  return valid;
}
