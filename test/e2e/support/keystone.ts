import type { Pod } from "../../../src/library/kube/index.ts";
import type { S3Keys } from "../../../src/operator/ceph/ceph.ts";
import { deriveImage } from "./derived-image.ts";
import { applyObjects, execInPod, getObject, kubectl } from "./kubectl.ts";
import { testCluster } from "./test-cluster.ts";

const image = "docker.io/jackdaw/keystone:test";
const host = "keystone.default.svc";
const url = `https://${host}:5000`;
const certificate = "/etc/keystone/tls.crt";
const labels = { app: "keystone" };

const setUp = `add python3-keystone python3-openstackclient python3-swiftclient
mkdir -p /etc/keystone; cd /etc/keystone
cat >keystone.conf <<END
[database]
connection = sqlite:////etc/keystone/keystone.db
[identity]
password_hash_rounds = 4
END
openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj /CN=keystone -addext subjectAltName=DNS:${host} -keyout tls.key -out tls.crt
# without this mode, two requests at the same time find the database locked
python3 -c 'import sqlite3; sqlite3.connect("keystone.db").execute("pragma journal_mode=wal")'
keystone-manage db_sync
for keys in fernet credential; do keystone-manage "$keys"_setup --keystone-user root --keystone-group root; done
keystone-manage bootstrap --bootstrap-password admin-password --bootstrap-public-url ${url}/v3`;

const serve = `
from keystone.wsgi.api import application
from werkzeug.serving import run_simple
run_simple("0.0.0.0", 5000, application, threaded=True, ssl_context=("${certificate}", "/etc/keystone/tls.key"))`;

/** Runs a client for the `Login` in the caller's variables. Each password is `NAME-password`. */
const loggedIn = `env OS_AUTH_URL=${url}/v3 OS_CACERT=${certificate} OS_IDENTITY_API_VERSION=3 \
  OS_USER_DOMAIN_NAME=Default OS_PROJECT_DOMAIN_NAME=Default \
  OS_USERNAME="$OS_USERNAME" OS_PASSWORD="$OS_USERNAME-password" OS_PROJECT_NAME="$OS_PROJECT_NAME"`;

/** Runs Python in which `api` is Keystone's client for the administrator. It is quicker than the CLI. */
const asAdmin = (code: string) =>
  execInPod("default", "keystone", [
    "python3",
    "-c",
    `from keystoneauth1 import identity, session
from keystoneclient.v3 import client
login = identity.V3Password("${url}/v3", username="admin", password="admin-password", project_name="admin",
                            user_domain_id="default", project_domain_id="default")
api = client.Client(session=session.Session(login, verify="${certificate}"), interface="public")
${code}`,
  ]);

/** The variables that log a client in. */
export type Login = Readonly<Record<"OS_USERNAME" | "OS_PROJECT_NAME", string>>;

/** Debian's Keystone with TLS, in the Pod `keystone`, which also has OpenStack's clients. */
export const keystone = {
  url,

  async start(): Promise<void> {
    await testCluster.loadImageOn(1, await deriveImage("trixie", image, setUp));
    // it stays in its Service while it is frozen
    const startupProbe = { tcpSocket: { port: 5000 }, periodSeconds: 2, failureThreshold: 150 };
    await applyObjects({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { namespace: "default", name: "keystone", labels },
      spec: {
        containers: [{ name: "keystone", image, command: ["python3", "-c", serve], startupProbe }],
      },
    });
    await applyObjects({
      apiVersion: "v1",
      kind: "Service",
      metadata: { namespace: "default", name: "keystone" },
      spec: { selector: labels, clusterIP: "None" },
    });
    await kubectl(["wait", "--for=condition=Ready", "pod/keystone", "--timeout=300s"], {
      seconds: 310,
    });
  },

  /** The certificate of its authority. */
  ca: (): Promise<string> => execInPod("default", "keystone", ["cat", certificate]),

  /** Freezes it, or lets it go on. */
  async signal(signal: "SIGSTOP" | "SIGCONT"): Promise<void> {
    const { status } = await getObject<Pod>("default", "pod", "keystone");
    const id = status?.containerStatuses?.[0]?.containerID?.replace("containerd://", "");
    await testCluster.signalContainer(1, id ?? "", signal);
  },

  /** Creates a user with a role in a project, and the project if it is new. Gives its S3 keys. */
  async addUser(login: Login, role: string): Promise<S3Keys> {
    const { OS_USERNAME: name, OS_PROJECT_NAME: project } = login;
    const keys = await asAdmin(`import json
[project] = api.projects.list(name="${project}") or [api.projects.create("${project}", "default")]
user = api.users.create("${name}", password="${name}-password")
api.roles.grant(api.roles.find(name="${role}"), user=user, project=project)
keys = api.ec2.create(user.id, project.id)
print(json.dumps({"accessKey": keys.access, "secretKey": keys.secret}))`);
    return JSON.parse(keys) as S3Keys;
  },

  /** The command line of one of its clients, for a `Reader`. */
  client: (program: "openstack" | "swift"): string =>
    `kubectl exec -i keystone -- ${loggedIn} ${program}`,
};
