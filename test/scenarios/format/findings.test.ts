import { expect, test } from "vitest";
import { loadAny } from "../../../scenarios/systems/load.ts";

function messageOf(field: string): string {
  const text = `name: t\nduration: 1s\nworkload: [{ name: a, ${field}: { poisson: { rate: 1/s } } }]`;
  try {
    loadAny(text, "t.yaml");
  } catch (error) {
    return (error as Error).message;
  }
  return "";
}

test("a field that is misspelt is not told as missing too", () => {
  expect(messageOf("arival")).toContain('did you mean "arrival"?');
  expect(messageOf("arival")).not.toContain("is missing");
});

test("one that no unknown field looks like is missing", () => {
  expect(messageOf("when")).toContain("unknown field");
  expect(messageOf("when")).toContain("arrival: is missing");
});

test("nothing is said of what hangs on a misspelt field", () => {
  const loading = (field: string) => () =>
    loadAny(
      `name: t\nduration: 1s\n${field}: { engines: 12 }\nfaults: [{ at: 1ms, crash: engine-11 }]\n` +
        "workload: [{ name: a, arrival: { poisson: { rate: 1/s } } }]",
      "t.yaml",
    );
  expect(loading("clustr")).toThrow('did you mean "cluster"?');
  expect(loading("clustr")).not.toThrow("there is no process");
  expect(loading("xyzzy")).toThrow("there is no process");
});
