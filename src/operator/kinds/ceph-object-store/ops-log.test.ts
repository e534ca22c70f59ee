import { spawnSync } from "node:child_process";
import { expect, test } from "@jest/globals";
import opsLogScript from "./ops-log.sh";

/** The log is the standard input, and the script ends when it has printed that. */
const standIns = `
exec 3<&0
tail() { cat <&3; }
wait() { builtin wait; exit; }
sleep() { :; }
`;

function printed(log: Buffer): Buffer {
  const script = standIns + opsLogScript;
  return spawnSync("bash", ["--norc", "-c", script, "ops-log", "file"], { input: log }).stdout;
}

/** Entries in the form in which RGW writes them. */
const logWith = (secret: string) =>
  [
    { uri: `GET /photos/cat?X-Amz-Expires=600&X-Amz-Signature=${secret} HTTP/1.1` },
    {
      uri: `GET /photos/cat?x-amz-security-token=${secret}&x-amz-signature=${secret}&a=b HTTP/1.1`,
    },
    { uri: `PUT /photos/cat?AWSAccessKeyId=a&Signature=${secret}&Expires=1799444950 HTTP/1.1` },
    { uri: `GET /swift/v1/photos/cat?temp_url_sig=${secret}&temp_url_expires=1 HTTP/1.1` },
    { referrer: `http://s3/photos/page?X-Amz-Signature=${secret}`, temp_url: false },
    { user_agent: `"Signature=${secret}"` },
  ]
    .map((entry) => `${JSON.stringify(entry)}\n`)
    .join("");

test("the container ops-log prints each request without its signatures and tokens", () => {
  const log = Buffer.from(logWith("uv8r/Vg+SPiB%3D"));

  expect(printed(log).toString()).toBe(logWith("REDACTED"));
});

test("the container ops-log goes on after a name that is not UTF-8", () => {
  const log = Buffer.from('{"object":"caf\xe9"}\n{"object":"tea"}\n', "latin1");

  expect(printed(log)).toEqual(log);
});
