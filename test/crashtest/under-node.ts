import { test } from "node:test";
import { crashTest } from "jackdaw/crashtest";
import { ConfigMap } from "jackdaw/kube";
import { Greeting, greeter } from "./greeter.ts";

crashTest({
  test,
  operator: greeter,
  workloads: ["Hello", "Goodbye"].map((wanted) => ({
    name: wanted,
    act: ({ user }) => user.create(Greeting, Greeting.build({ name: "hello" }, { text: "Hello" })),
    check: ({ user }) => user.list(ConfigMap)[0]?.data?.["text"] === wanted,
  })),
});
