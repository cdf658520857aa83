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

test("a misspelt field is not also reported as missing", () => {
  expect(messageOf("arival")).toContain('did you mean "arrival"?');
  expect(messageOf("arival")).not.toContain("is missing");
});

test("a field that resembles no unknown field is reported as missing", () => {
  expect(messageOf("when")).toContain("unknown field");
  expect(messageOf("when")).toContain("arrival: is missing");
});

test("errors that depend on a misspelt field are suppressed", () => {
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
