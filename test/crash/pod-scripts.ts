import adminSocket from "../../src/daemons/pod/admin-socket.py";
import awaitStart from "../../src/daemons/pod/await-start.py";
import mirror from "../../src/daemons/pod/mirror.sh";
import ownAddress from "../../src/daemons/pod/own-address.sh";
import rotateLogs from "../../src/kinds/ceph-cluster/agents/rotate-logs.sh";
import mgr from "../../src/kinds/ceph-cluster/mgr/mgr.sh";
import bindMsgr2 from "../../src/kinds/ceph-cluster/mon/bind-msgr2.sh";
import mon from "../../src/kinds/ceph-cluster/mon/mon.sh";
import osd from "../../src/kinds/ceph-cluster/osd/osd.sh";
import placedDevice from "../../src/kinds/ceph-cluster/osd/placed-device.sh";
import restAfterFlapping from "../../src/kinds/ceph-cluster/osd/rest-after-flapping.sh";
import version from "../../src/kinds/ceph-cluster/version/version.sh";
import mds from "../../src/kinds/ceph-filesystem/mds.sh";
import ganesha from "../../src/kinds/ceph-nfs/ganesha.sh";
import configure from "../../src/kinds/ceph-nvmeof-gateway/configure.sh";
import drain from "../../src/kinds/ceph-object-store/drain.sh";
import opsLog from "../../src/kinds/ceph-object-store/ops-log.sh";
import rgw from "../../src/kinds/ceph-object-store/rgw.sh";
import { pythonProgram } from "../../src/scripts/python-program.ts";

/** The programs of the Python package that are in objects, each with all its modules, by the file of the main one. */
export const podPrograms: Readonly<Record<string, string>> = Object.fromEntries(
  (["activate_osd", "clean_host", "compare_key", "prepare_claim", "prepare_osds", "rotate_passphrase", "wipe_osd"] as const).map((main) => [
    `${main}.py`,
    pythonProgram(main),
  ]),
);

/** The scripts that Pods run, by the names of their files. */
export const podScripts: Readonly<Record<string, string>> = {
  ...podPrograms,
  "admin-socket.py": adminSocket,
  "await-start.py": awaitStart,
  "bind-msgr2.sh": bindMsgr2,
  "rotate-logs.sh": rotateLogs,
  "configure.sh": configure,
  "drain.sh": drain,
  "ganesha.sh": ganesha,
  "mds.sh": mds,
  "mgr.sh": mgr,
  "mirror.sh": mirror,
  "mon.sh": mon,
  "ops-log.sh": opsLog,
  "osd.sh": osd,
  "own-address.sh": ownAddress,
  "placed-device.sh": placedDevice,
  "rest-after-flapping.sh": restAfterFlapping,
  "rgw.sh": rgw,
  "version.sh": version,
};

const inJson = Object.entries(podScripts).map(([file, script]) => [`<${file}>`, JSON.stringify(script).slice(1, -1)] as const);
const shortest = Math.min(...inJson.map(([, script]) => script.length));

/** JSON with the names of scripts in their places: a golden file says which scripts a Pod runs, and does not change with their text. */
export function namingPodScripts(json: string): string {
  return json.length < shortest ? json : inJson.reduce((left, [name, script]) => left.replaceAll(script, name), json);
}
