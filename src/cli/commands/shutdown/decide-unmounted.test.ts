import { expect, test } from "@jest/globals";
import type { Plan } from "./decide.ts";
import { sortClients } from "./decide-unmounted.ts";
import type { Seen } from "./observe.ts";

test("a session from an unknown address is another client, unless it is the command's or a witness's", () => {
  const nothing = { nodes: [], pods: [], uses: [] } as unknown as Seen & Plan;
  const sessions = ["client.admin", "mon.", "client.backup"].map((what) => ({
    type: "mon" as const,
    ip: "192.0.2.9",
    what,
    volumes: [],
  }));

  const { others } = sortClients(nothing, nothing, sessions);

  expect(others.map(({ what }) => what)).toEqual(["client.backup"]);
});
