import type { Ceph, CephCommand, CephCommandOptions } from "../ceph.ts";
import { failureOf } from "../or-undefined.ts";

/** The dashboard is a module of the active mgr. These commands work only after the mgr has loaded it. */
const ask = (ceph: Ceph, command: CephCommand, options: CephCommandOptions = {}) => ceph.command(command, { ...options, target: "mgr" });

/** `dashboard create-self-signed-cert` */
export async function createDashboardCertificate(ceph: Ceph, options?: CephCommandOptions): Promise<void> {
  await ask(ceph, { prefix: "dashboard create-self-signed-cert" }, options);
}

/** `dashboard ac-user-show`: whether the user exists. */
export async function hasDashboardUser(ceph: Ceph, username: string): Promise<boolean> {
  return (await failureOf(ask(ceph, { prefix: "dashboard ac-user-show", username }), "ENOENT")) === undefined;
}

/** `dashboard ac-user-create`, with the role administrator; Ceph does not check the strength of the password. */
export async function createDashboardAdmin(ceph: Ceph, username: string, password: string, options?: CephCommandOptions): Promise<void> {
  const command = { prefix: "dashboard ac-user-create", username, force_password: true, rolename: "administrator" };
  await ask(ceph, command, { ...options, input: password });
}

/** `dashboard ac-user-set-password` */
export async function setDashboardPassword(ceph: Ceph, username: string, password: string, options?: CephCommandOptions): Promise<void> {
  await ask(ceph, { prefix: "dashboard ac-user-set-password", username, force_password: true }, { ...options, input: password });
}
