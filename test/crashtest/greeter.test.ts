import { expect } from "@jest/globals";
import { crashTest, type Workload } from "jackdaw/crashtest";
import { ConfigMap } from "jackdaw/kube";
import { Greeting, greeter } from "./greeter.ts";

const hello = Greeting.build({ name: "hello" }, { text: "Hello" });
const create: Workload = {
  name: "create",
  act: ({ user }) => user.create(Greeting, hello),
  check: ({ user }) => expect(user.list(ConfigMap)).toMatchObject([{ data: { text: "Hello" } }]),
};
const remove: Workload = {
  name: "delete",
  before: create.act,
  act: ({ user }) => user.remove(Greeting, hello),
  check: ({ user }) => expect(user.list(ConfigMap)).toEqual([]),
};

crashTest({ operator: greeter, workloads: [create, remove] });
