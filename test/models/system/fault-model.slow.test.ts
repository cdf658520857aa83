import { expect, test } from "vitest";
import { BUILT_IN } from "../../../models/built-in.ts";
import { standardSystem } from "../../../models/public/standardize.ts";
import { findFuzzTarget } from "../../../models/registry.ts";
import { fromDefinition } from "../../../models/system/defined/system.ts";
import { kindsPlanned, OPTIONAL_FAULTS } from "../../../models/system/fuzz/fault-kinds.ts";
import { onOff } from "../../../models/system/settings.ts";
import { drawCase } from "../../../scenarios/cases/generate-case.ts";
import { register } from "./kit.ts";

const idle = { start: () => ({}), receive() {}, timeout() {} };

/** The register, with three processes that have disks and an optional witness. */
const systemWith = (members) =>
  fromDefinition(
    standardSystem({
      ...register,
      settings: { ...register.settings, witness: onOff(false, "Adds a witness.") },
      build(deployment) {
        for (let i = 0; i < 3; i++)
          deployment.add("store", { machine: idle, config: undefined, hasDisk: true });
        if (deployment.settings.witness) deployment.add("witness", { machine: idle, config: undefined });
        return register.build(deployment);
      },
      ...members,
    }),
  );

const casesOf = (system, faults = [], length = 200) =>
  Array.from({ length }, (_, run) =>
    drawCase(system, { system: system.name, seed: 1, mutation: "none", calm: false, given: {}, faults }, run),
  );
const kindsIn = (cases) => new Set(cases.flatMap(({ faults }) => kindsPlanned(faults)));
const faultsIn = ({ faults }) => [...faults.timed, ...(faults.repeated ?? [])].map(({ fault }) => fault);

test("no optional kind is generated unless it is asked for", () => {
  const kinds = kindsIn(casesOf(systemWith({})));
  expect([...kinds].sort()).toEqual([...systemWith({}).fuzz.faultModel({}).byDefault].sort());
});

test.each(OPTIONAL_FAULTS)("%s is generated alike whether it is declared or added", (kind) => {
  const mayCrash = () => ({ store: 1 });
  // Only the runs that model CPU time can have a slow CPU.
  const runs = kind === "slowCpu" ? 500 : 100;
  const added = casesOf(systemWith({ mayCrash }), [kind], runs);
  expect(kindsIn(added)).toContain(kind);
  expect(casesOf(systemWith({ mayCrash, faults: { [kind]: true } }), [], runs)).toEqual(added);
});

test("a kind that is declared for some roles spares the others, even if the campaign adds it", () => {
  const clocks = casesOf(systemWith({ faults: { clock: ["store"] } }), ["clock"])
    .flatMap(faultsIn)
    .filter(({ kind }) => kind === "clock");
  expect(new Set(clocks.flatMap(({ of }) => of.names))).toEqual(new Set(["store-1", "store-2", "store-3"]));
});

test("disk faults stay within the crash budget, and corrupt at most one disk", () => {
  const cases = casesOf(systemWith({ mayCrash: () => ({ store: 1 }) }), ["disk", "diskCorruption"], 400);
  const mostTargets = (matches) =>
    Math.max(
      ...cases.map(
        (each) =>
          new Set(
            faultsIn(each)
              .filter(matches)
              .flatMap(({ of }) => of.names),
          ).size,
      ),
    );
  expect(mostTargets(({ kind, wholeHost }) => kind === "crash" && wholeHost)).toBe(1);
  expect(mostTargets(({ rule }) => rule?.corruptShare || rule?.unsyncedLossShare)).toBe(1);
  expect(mostTargets(({ rule }) => rule?.tornShare)).toBe(1);
});

test.each([
  [{ mayCrash: () => ({ stores: 1 }) }, /"stores".*store, server/],
  [{ faults: { clock: ["sever"] } }, /"sever".*store, server/],
  [{ faults: { duplicates: true } }, /"duplicates"/],
  [{ faults: { clock: "store" } }, /faults\.clock/],
  [{ faults: ["clock"] }, /object/],
])("an invalid fault model is rejected: %j", (members, message) => {
  expect(() => systemWith(members).fuzz.faultModel({})).toThrow(message);
});

test("a role that exists only under other settings is valid", () => {
  const { fuzz } = systemWith({ mayCrash: () => ({ witness: 1, client: 1 }) });
  expect(fuzz.faultModel({}).declared).toEqual(["crash"]);
});

// The registry may also hold systems of other test files that ran in this process.
const TARGETS = BUILT_IN.filter(({ fuzz }) => fuzz !== undefined).map(({ name }) => name);

test.each(TARGETS)("the cases of %s have only the kinds of its fault model", (name) => {
  const system = findFuzzTarget(name);
  const { byDefault, declared } = system.fuzz.faultModel({});
  expect([...byDefault, ...declared]).toEqual(expect.arrayContaining([...kindsIn(casesOf(system, [], 20))]));
});
