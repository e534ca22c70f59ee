import activateOsd from "./activate_osd.py";
import claimDevices from "./claim_devices.py";
import cleanHost from "./clean_host.py";
import clientCommands from "./client_commands.py";
import compareKey from "./compare_key.py";
import csiVolumes from "./csi_volumes.py";
import devices from "./devices.py";
import diskNames from "./disk_names.py";
import findStores from "./find_stores.py";
import fsMirror from "./fs_mirror.py";
import gate from "./gate.py";
import hiddenData from "./hidden_data.py";
import imageUsage from "./image_usage.py";
import loader from "./loader.py";
import localVolumes from "./local_volumes.py";
import luks from "./luks.py";
import lvm from "./lvm.py";
import lvmOsds from "./lvm_osds.py";
import multipath from "./multipath.py";
import newOsd from "./new_osd.py";
import nfsObjects from "./nfs_objects.py";
import partitions from "./partitions.py";
import passphrases from "./passphrases.py";
import podVolumes from "./pod_volumes.py";
import prepareClaim from "./prepare_claim.py";
import prepareOsds from "./prepare_osds.py";
import program from "./program.py";
import rbdMirror from "./rbd_mirror.py";
import removeStores from "./remove_stores.py";
import rotatePassphrase from "./rotate_passphrase.py";
import runCommand from "./run_command.py";
import runTool from "./run_tool.py";
import sanitize from "./sanitize.py";
import sendHttp from "./send_http.py";
import starter from "./starter.py";
import storedReleases from "./stored_releases.py";
import twoStepRule from "./two_step_rule.py";
import wipeOsd from "./wipe_osd.py";
import witness from "./witness.py";
import witnessCeph from "./witness_ceph.py";
import witnessConnections from "./witness_connections.py";
import witnessDecision from "./witness_decision.py";
import witnessMaps from "./witness_maps.py";

const modules = {
  activate_osd: activateOsd,
  claim_devices: claimDevices,
  clean_host: cleanHost,
  client_commands: clientCommands,
  compare_key: compareKey,
  csi_volumes: csiVolumes,
  devices,
  disk_names: diskNames,
  find_stores: findStores,
  fs_mirror: fsMirror,
  gate,
  hidden_data: hiddenData,
  image_usage: imageUsage,
  local_volumes: localVolumes,
  luks,
  lvm,
  lvm_osds: lvmOsds,
  multipath,
  new_osd: newOsd,
  nfs_objects: nfsObjects,
  partitions,
  passphrases,
  pod_volumes: podVolumes,
  prepare_claim: prepareClaim,
  prepare_osds: prepareOsds,
  program,
  rbd_mirror: rbdMirror,
  remove_stores: removeStores,
  rotate_passphrase: rotatePassphrase,
  run_command: runCommand,
  run_tool: runTool,
  sanitize,
  send_http: sendHttp,
  stored_releases: storedReleases,
  two_step_rule: twoStepRule,
  wipe_osd: wipeOsd,
  witness,
  witness_ceph: witnessCeph,
  witness_connections: witnessConnections,
  witness_decision: witnessDecision,
  witness_maps: witnessMaps,
} as const;

/** The name of a module of the Python package in this folder. */
export type PythonModule = keyof typeof modules;

/**
 * The argument of `python3 -c` that runs a module as the main one. It contains the modules that
 * this one imports, and no others, so a change of another module changes no Pod. It is ASCII
 * without `$`: neither a locale nor a kubelet changes it.
 *
 * @param more the texts of further modules, by name
 * @throws Error if a module imports one that does not exist
 */
export function pythonProgram<More extends string = never>(
  main: PythonModule | NoInfer<More>,
  more?: Readonly<Record<More, string>>,
): string {
  const sources = new Map<string, string>(Object.entries({ ...modules, ...more }));
  const needed = new Set<string>([main]);
  const entries: string[] = [];
  // the loop also visits the names that it adds
  for (const name of needed) {
    const source = sources.get(name);
    if (source === undefined)
      throw new Error(
        `the Python program ${main} needs the module ${name}, which python-program.ts does not list`,
      );
    for (const [imported] of source.matchAll(/(?<=^ *from \.)\w+(?= import )/gm))
      needed.add(imported);
    entries.push(`"${name}": ${pythonString(source)},\n`);
  }
  const text = `${loader}\n\nrun_module("${main}", {\n${entries.join("")}})\n`;
  // V8 keeps two bytes for each character of a text that was made from one with other characters
  // than ASCII
  return Buffer.from(text).toString();
}

/**
 * Returns `pythonProgram(main)`, which is put together at the first call: most clusters need few
 * programs.
 */
export function lazyProgram(main: PythonModule): () => string {
  let text: string | undefined;
  return () => (text ??= pythonProgram(main));
}

/**
 * The command for an `exec` whose input begins with this program and a line break; the program gets
 * the rest of the input. A command travels in the URL, for which gateways to the API server allow
 * as little as 8 KiB.
 */
export function commandFor(program: string): string[] {
  return ["python3", "-c", starter, String(Buffer.byteLength(program) + 1)];
}

/** A literal that keeps its lines, so that the program is readable in a Pod's YAML. */
function pythonString(text: string): string {
  const escaped = text
    .replaceAll(/\\|'(?='|$)/g, "\\$&")
    .replaceAll(/\$|[^\n -~]/gu, (character) => {
      return `\\U${(character.codePointAt(0) ?? 0).toString(16).padStart(8, "0")}`;
    });
  return `'''${escaped}'''`;
}
