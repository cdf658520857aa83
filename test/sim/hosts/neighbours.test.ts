import { describe, expect, test } from "vitest";
import { Neighbours, SPELL_NANOS } from "../../../sim/hosts/neighbours.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { restoreSimulation, saveSimulation } from "../../../sim/snapshot.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { add, costs, link, logging, logOf, note, simulate } from "../kit.ts";

const factorsOf = (sigma: number, everyNanos: number, count: number): number[] => {
  const neighbours = new Neighbours(sigma, streamFor(1, "neighbours"));
  return Array.from({ length: count }, (_, i) => neighbours.factorAt(i * everyNanos));
};

const mean = (numbers: readonly number[]): number =>
  numbers.reduce((sum, each) => sum + each, 0) / numbers.length;

describe("the noise factor of neighbours", () => {
  test("has a mean of 1 and the configured sigma", () => {
    const factors = factorsOf(0.3, 5 * SPELL_NANOS, 20_000);
    expect(mean(factors)).toBeCloseTo(1, 2);
    const logs = factors.map(Math.log);
    const centre = mean(logs);
    expect(Math.sqrt(mean(logs.map((each) => (each - centre) ** 2)))).toBeCloseTo(0.3, 2);
  });

  test("changes at the specified mean interval", () => {
    const spells = new Set(factorsOf(0.3, SPELL_NANOS / 100, 400_000)).size;
    expect(spells / 4_000).toBeCloseTo(1, 1);
  });

  test("at a given moment does not depend on how often the host has worked before", () => {
    const often = factorsOf(0.3, MILLISECOND, 1_001);
    expect(factorsOf(0.3, 250 * MILLISECOND, 5)).toEqual(often.filter((_, i) => i % 250 === 0));
  });
});

const STEP_NANOS = 100_000;
const EVERY_NANOS = 10 * MILLISECOND;

/** Three processes run a step of equal cost every 10 ms. Two share a host, and the third has its own. */
function build(neighbourNoise: number) {
  const simulation = simulate({ link: link(0, { connections: 0 }) });
  const [one, other] = ["one", "other"].map((name) => simulation.addHost({ name, cores: 2, neighbourNoise }));
  const done = add(simulation, "done", logging({}));
  const workers = [one!, one!, other!].map((host, i) =>
    add(simulation, `worker ${i}`, logging({ receive: (_, out) => out.send(done, note(`${i}`)) }), {
      host,
      costs: costs({ receiveNanos: () => STEP_NANOS }),
    }),
  );
  const source = logging({
    start: (out) => out.setTimer(0, EVERY_NANOS),
    timeout(_, out) {
      for (const worker of workers) out.send(worker, note("go"));
      out.setTimer(0, EVERY_NANOS);
    },
  });
  add(simulation, "source", source);
  const took = (worker: number): number[] =>
    logOf(simulation, done).flatMap(([at, kind]) => (kind === `${worker}` ? [at % EVERY_NANOS] : []));
  return { simulation, took };
}

function run(neighbourNoise: number) {
  const { simulation, took } = build(neighbourNoise);
  simulation.start();
  simulation.run(SECOND);
  return took;
}

describe("neighbours", () => {
  test("slow all processes of a host equally, and different hosts independently", () => {
    const took = run(0.3);
    expect(new Set(took(0)).size).toBeGreaterThan(20);
    expect(took(1)).toEqual(took(0));
    expect(took(2)).not.toEqual(took(0));
  });

  test("without noise do not change the duration of steps", () => {
    expect(new Set(run(0)(0))).toEqual(new Set([STEP_NANOS]));
  });

  test("continue unchanged from a snapshot", () => {
    const original = build(0.3);
    original.simulation.start();
    original.simulation.run(SECOND / 2);
    const copy = build(0.3);
    restoreSimulation(copy.simulation, saveSimulation(original.simulation));
    copy.simulation.run(SECOND);
    expect(copy.took(0)).toEqual(run(0.3)(0));
  });

  test.each([-0.1, Number.NaN, Infinity])("cannot have a noise of %s", (neighbourNoise) => {
    expect(() => build(neighbourNoise)).toThrow(/host one cannot have a neighbour noise/);
  });
});
