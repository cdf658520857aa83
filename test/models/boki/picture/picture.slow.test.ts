/** Compares Boki's state picture with the seqnums that the clients' appends returned. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { startReplication } from "../../../../experiments/replication/replication.ts";
import { LOG_PICTURE } from "../../../../models/boki/picture/picture.ts";
import { loadAny } from "../../../../scenarios/systems/load.ts";
import { drawPicture } from "../../../../scenarios/tracing/draw-picture.ts";

const DURATION_MILLIS = 400;
const SEQNUMS_PER_LOG = 2 ** 32;

const deployments = fc.record({
  seed: fc.nat(9_999),
  engines: fc.integer({ min: 1, max: 9 }),
  storages: fc.integer({ min: 3, max: 5 }),
  userlogReplicas: fc.integer({ min: 1, max: 3 }),
  physicalLogs: fc.integer({ min: 1, max: 2 }),
  journal: fc.boolean(),
  globalCut: fc.constantFrom("300us", "1ms", "7ms"),
  arrival: fc.constantFrom(
    { poisson: { rate: "500/s" } },
    { poisson: { rate: "8000/s" } },
    { closedLoop: { clients: 5 } },
  ),
  mix: fc.constantFrom({ append: "100%" }, { append: "60%", readPrev: "30%", trim: "10%" }),
  change: fc.constantFrom("reconfigure", "primary", "sequencer-2", "storage-1", "engine-1", "sequencers"),
  changeMillis: fc.integer({ min: 20, max: 120 }),
  downFor: fc.constantFrom(undefined, "5ms", "90ms"),
  noise: fc.constantFrom(
    undefined,
    { delay: { of: "storage-2", by: "3ms" } },
    { partition: { of: "sequencer-3" } },
  ),
});

function scenarioOf({
  seed,
  engines,
  storages,
  arrival,
  mix,
  change,
  changeMillis,
  downFor,
  noise,
  mutation,
  ...boki
}) {
  const at = `${changeMillis}ms`;
  const text = stringify({
    name: "pictured",
    mutation,
    seed,
    warmup: "0s",
    duration: `${DURATION_MILLIS}ms`,
    cluster: { engines, storages, sequencers: 3, spareEngines: 1, spareStorages: 1, spareSequencers: 2 },
    boki: { ...boki, indexReplicas: Math.min(engines, 3), zookeeperSessionTimeout: "100ms" },
    workload: [{ name: "users", arrival, mix, logBooks: { count: 8 } }],
    faults: [
      ...(noise ? [{ at: "10ms", for: "30ms", ...noise }] : []),
      ...(change === "reconfigure" ? [] : [{ at, crash: change, for: downFor }]),
    ],
    ...(change === "reconfigure" && { reconfigure: [{ at, sequencers: [3, 4, 5] }] }),
  });
  return loadAny(text, "pictured.yaml");
}

/** Runs a scenario, and returns its pictures and the seqnum that the append of each record returned. */
function observe(deployment) {
  const dataOfRecord = new Map();
  const { running, advance } = startReplication(
    { scenario: scenarioOf(deployment), seed: deployment.seed, replication: 0, mode: "fast", history: true },
    undefined,
    ({ simulation }) =>
      simulation.addObserver((_, { kind, engine, logspace, record }) => {
        if (kind !== "appendIssued") return;
        const id = `record ${record.localid % SEQNUMS_PER_LOG} of engine ${engine} in log ${logspace}`;
        dataOfRecord.set(id, record.data);
      }),
  );
  const { simulation } = running;
  const pictures = [];
  // The interval divides no timer's, so the pictures catch every phase of a cut and of a view change.
  for (let nanos = 0; nanos < DURATION_MILLIS * 1e6; nanos += 730_000) {
    advance(nanos);
    pictures.push(drawPicture(LOG_PICTURE, simulation));
  }
  const dataOfOperation = new Map();
  const returned = new Map();
  for (const { type, name, operation, value } of simulation.recorder.history) {
    if (name === "append" && type === "invoke") dataOfOperation.set(operation, value.data);
    if (name === "append" && type === "ok") returned.set(dataOfOperation.get(operation), value.seqnum);
  }
  return { pictures, seqnumOf: (id) => returned.get(dataOfRecord.get(id)) };
}

const logOf = (id) => Number(/in log (\d+)$/.exec(id)[1]);

/** Parses the 16 hexadecimal digits of a view, a sequencer and a position. */
const parseSeqnum = (hex) =>
  (Number.parseInt(hex.slice(0, 4), 16) * 1_024 + Number.parseInt(hex.slice(4, 8), 16)) * SEQNUMS_PER_LOG +
  Number.parseInt(hex.slice(8), 16);

test("the picture's order and seqnums are those that clients received, also across a view change", () => {
  const seen = { ordered: 0, inLaterView: 0, discarded: 0, cuts: 0 };
  const wrong = [];
  fc.assert(
    fc.property(deployments, (deployment) => {
      const { pictures, seqnumOf } = observe(deployment);
      for (const { rows, problem } of pictures) {
        expect(problem).toBeUndefined();
        const cells = rows.flatMap((row) => row.cells.filter((cell) => cell !== null));
        wrong.push(...cells.filter(({ style }) => style === "alert").map(({ description }) => description));
        const vectors = new Map(
          cells
            .filter(({ id, style }) => id?.startsWith("cut") && style !== "text")
            .map(({ id, label }) => [id, label]),
        );
        for (const [at, { label, cells: positions }] of rows.entries()) {
          if (label !== "seqnum") continue;
          for (const [i, { id }] of rows[at + 1].cells.entries()) {
            const position = Number(positions[i].label);
            if (position !== Number(positions[0].label) + i) wrong.push(`${id} is out of order`);
            // A crash of its engine may leave an append without a result.
            if (seqnumOf(id) === undefined) continue;
            if (seqnumOf(id) !== logOf(id) * SEQNUMS_PER_LOG + position)
              wrong.push(`${id} is at ${position}`);
            seen.ordered++;
            if (logOf(id) >= 1_024) seen.inLaterView++;
          }
        }
        for (const { id, label, style, description, related } of cells.filter(({ id }) =>
          id?.startsWith("record"),
        )) {
          const seqnum = seqnumOf(id);
          if (style === "filled" && description.includes("no seqnum")) wrong.push(description);
          const stated = /has seqnum \d+ \((\w{16})\)/.exec(description)?.[1];
          if (stated && seqnum !== undefined && parseSeqnum(stated) !== seqnum) wrong.push(description);
          if (style === "crossed" && seqnum !== undefined) {
            if (Math.floor(seqnum / SEQNUMS_PER_LOG) <= logOf(id)) wrong.push(`${id} was not appended again`);
            seen.discarded++;
          }
          // A reader finds the cut as the first whose vector counts the record.
          const [, shard, counter] = /^([A-H])(\d+)$/.exec(label) ?? [];
          const countIn = (cut) => Number(vectors.get(cut)?.split(", ")[shard.charCodeAt(0) - 65]);
          if (shard === undefined || !vectors.has(related?.[0])) continue;
          const before = related[0].replace(/\d+/, (position) => position - 1);
          if (!(countIn(related[0]) > counter) || countIn(before) > counter)
            wrong.push(`${id} is not of ${related}`);
          seen.cuts++;
        }
      }
      expect(wrong.slice(0, 3)).toEqual([]);
    }),
    { numRuns: 25, seed: 1, endOnFailure: true },
  );
  for (const [what, count] of Object.entries(seen)) expect(count, what).toBeGreaterThan(1_000);
});

test.each([
  ["cutUsesMax", "record"],
  ["quorumOffByOne", "cut"],
])("the injected bug %s turns a %s red", (mutation, kind) => {
  const [deployment] = fc.sample(deployments, { numRuns: 1, seed: 1 });
  const noise = { delay: { of: "storage-2", by: "3ms" } };
  // With three storage nodes, the delayed one holds a replica of every shard.
  const nodes = { engines: 3, storages: 3, userlogReplicas: 3 };
  const { pictures } = observe({ ...deployment, ...nodes, noise, mutation });
  const alerts = pictures.flatMap(({ rows }) =>
    rows.flatMap(({ cells }) => cells.filter((cell) => cell?.style === "alert")),
  );
  expect([...new Set(alerts.map(({ id }) => id.split(" ")[0]))]).toEqual([kind]);
});
