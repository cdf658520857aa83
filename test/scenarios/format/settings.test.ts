import { describe, expect, test } from "vitest";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { EXAMPLE, edited, mistakes } from "../example.ts";

const withSet = (...set: string[]) => loadAny(EXAMPLE, "x.yaml", { set });

describe("--set", () => {
  test("overrides a field, or adds it if the file omits it", () => {
    expect(withSet("boki.localCut=100us").boki.localCutNanos).toBe(100_000);
    expect(withSet("disk.bandwidth=2GB/s").disk.bytesPerSecond).toBe(2_000_000_000);
  });

  test("finds an entry of a list by number or by name", () => {
    expect(withSet("workload.0.recordSize=2KiB").workloads[0]!.recordBytes).toEqual({
      kind: "constant",
      value: 2_048,
    });
    expect(withSet("workload.calls.read=anywhere").workloads[1]!.readPosition).toEqual({ kind: "anywhere" });
    expect(withSet("expect.1=append.count > 3").expectations[1]!.value).toBe(3);
  });

  test("accepts YAML mappings and lists", () => {
    expect(withSet("workload.calls.arrival={constantRate: {rate: 5/s}}").workloads[1]!.arrival).toEqual({
      kind: "constantRate",
      perSecond: 5,
    });
    expect(withSet("expect=[]").expectations).toEqual([]);
  });

  test("resets a field to its default if the value is empty", () => {
    expect(withSet("boki.localCut=").boki.localCutNanos).toBe(1_000_000);
    expect(withSet("boki.localCut=null").boki.localCutNanos).toBe(1_000_000);
  });

  test("applies in order, so the last value wins", () => {
    expect(withSet("seed=4", "seed=5").seed).toBe(5);
  });

  test("appears in the written form", () => {
    expect(withSet("boki.localCut=100us").written).toMatchObject({ boki: { localCut: "100us" } });
  });

  test.each([
    ["boki.localCutt=1us", 'boki.localCutt: unknown field; did you mean "localCut"?'],
    ["boki.localCutt=null", 'boki.localCutt: unknown field; did you mean "localCut"?'],
    ["boki.localCut=1", "boki.localCut: found 1, which has no unit; a time is written as 1us, 1ms or 1s"],
    ["workload.writer.tagsPerRecord=1", 'workload has no entry "writer"; did you mean "writers"?'],
    ["workload.7.tagsPerRecord=1", 'workload has no entry "7"; it has: writers, calls'],
    ["network.latency.constant=1us", "network.latency is a single value and has no fields"],
    ["boki..localCut=1us", '"boki..localCut" is not the path of a field'],
    ["__proto__.x=1", '"__proto__.x" is not the path of a field'],
    ["boki.localCut", "must have the form path=value, such as boki.globalCut=100us"],
    ["boki.localCut=[", "the value is not valid YAML: Flow sequence must end with a ]"],
    ["boki.localCut=*x", "the value must not contain YAML aliases"],
    [
      "boki.metalogReplicas=4",
      "cluster.sequencers: found 3 sequencers for 4 replicas of a metalog (boki.metalogReplicas); there must be at least as many",
    ],
    [
      "boki.indexReplicas=5",
      "cluster.engines: found 4 engines for 5 replicas of an index (boki.indexReplicas); there must be at least as many",
    ],
  ])("%s is reported as the origin of its error", (set, message) => {
    expect(mistakes(EXAMPLE, { set: [set] })).toEqual([`--set ${set}  ${message}`]);
  });

  test("has its errors reported together with those of the file", () => {
    expect(mistakes(edited("localCut: 300us", "localCut: 300"), { set: ["seed=x"] })).toEqual([
      '--set seed=x  seed: found "x", which is not an integer',
      "x.yaml:10:13  boki.localCut: found 300, which has no unit; a time is written as 300us, 300ms or 300s",
    ]);
  });

  test("can correct an invalid field of the file", () => {
    expect(mistakes(edited("localCut: 300us", "localCut: 300"), { set: ["boki.localCut=1ms"] })).toEqual([]);
  });
});

describe("--seed", () => {
  test("replaces the seed", () => {
    expect(loadAny(EXAMPLE, "x.yaml", { set: [], seed: 7 }).seed).toBe(7);
  });

  test("is reported as the origin of its error", () => {
    expect(mistakes(EXAMPLE, { set: [], seed: -1 })).toEqual([
      "--seed -1  seed: found -1, but it must be at least 0",
    ]);
  });
});
