/** The guided tour of the default page. A stop is only data: fields of a scenario, and where to start it. */

import { MICROSECOND, MILLISECOND, type Nanos, SECOND } from "../sim/units.ts";

/** A change of the playback speed at a simulated time. */
export interface Cue {
  readonly atNanos: Nanos;
  readonly speed: number;
  readonly pauses?: true;
}

export interface Stop {
  readonly title: string;
  readonly text: string;
  /** The `id` of an example, and the top-level fields that the stop changes in it. */
  readonly example: string;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly fromNanos: Nanos;
  /** The fields of a run that the charts show for comparison. */
  readonly against?: Readonly<Record<string, unknown>>;
  /** The operation to follow in slow motion. */
  readonly follow?: string;
  /** The name of the node to select. */
  readonly select?: string;
  /** The `id` of the cell to select in the state picture. */
  readonly highlight?: string;
  readonly cues?: readonly Cue[];
}

const CRASH = { duration: "15s", faults: [{ at: "3s", crash: "primary" }] };
const SLOWEST = 1 / 20_000;

const usersWith = (arrival: object, mix: object): Stop["fields"] => ({
  duration: "5s",
  workload: [{ name: "users", arrival, mix }],
});

/** The times and names below are those of these runs. test/play/tour.slow.test.ts checks each claim. */
export const TOUR: readonly Stop[] = [
  {
    title: "Cuts order the records",
    text: "Engine 2 sends its record B2 to three storage nodes. When all three have reported it, the primary sequencer adds a cut to the metalog. A cut only counts each shard's records, yet it fixes their order. Cut #1 is (2, 2, 2), which makes six records. Cut #2 is (3, 3, 2), so it adds A2 as seqnum 6 and B2 as seqnum 7.",
    example: "boki",
    fields: usersWith({ poisson: { rate: "2000/s" } }, { append: "100%" }),
    fromNanos: 2 * MILLISECOND,
    follow: "append",
    highlight: "record 2 of engine 2 in log 1",
  },
  {
    title: "The cut interval sets the latency",
    text: "Most of an append is spent waiting for two timers. The grey lines in the charts show cuts every millisecond, and this run makes a global cut every 5 ms. Each cut then orders more records, but every append waits longer. Try the globalCut slider.",
    example: "boki",
    fields: { duration: "10s", boki: { localCut: "1ms", globalCut: "5ms" } },
    against: { duration: "10s" },
    fromNanos: 3 * SECOND,
  },
  {
    title: "A read waits for the index",
    text: "A function on engine 1 has just appended A2, so it has seen cut 2. Its next read must not return anything older. The engine's index still lacks that cut's records, so the read waits until the storage nodes' indexData arrives. The tour pauses there; press Play.",
    example: "boki",
    fields: usersWith({ closedLoop: { clients: 3 } }, { append: "50%", readPrev: "50%" }),
    fromNanos: 5_700 * MICROSECOND,
    follow: "readPrev",
    highlight: "record 2 of engine 1 in log 1",
    cues: [{ atNanos: 5_742 * MICROSECOND, speed: SLOWEST, pauses: true }],
  },
  {
    title: "A crash, and the seal",
    text: "The primary crashes at 3 s, so records are stored but not ordered. Seconds later ZooKeeper expires its session. The backups seal their metalogs, and the controller fixes the final position. The tour pauses there. Press Play: the crossed records are appended again in a new view.",
    example: "boki",
    fields: CRASH,
    fromNanos: 1_500 * MILLISECOND,
    select: "sequencer-1",
    cues: [
      { atNanos: 7_770 * MILLISECOND, speed: 1 / 100 },
      { atNanos: 7_799 * MILLISECOND, speed: 1, pauses: true },
    ],
  },
  {
    title: "The same crash on the released code",
    text: "The released Boki has no failure detector, so the records stay unordered until an operator reconfigures the log. The grey lines in the charts show the previous stop, which recovered by itself.",
    example: "boki",
    fields: { ...CRASH, profile: "published" },
    against: CRASH,
    fromNanos: 2 * SECOND,
  },
  {
    title: "An internal call in Nightcore",
    text: "Nightcore is the runtime below Boki. The gateway sends a request to a worker of Notes, which calls Feed. That internal call never returns to the gateway: the engine hands it to an idle worker on the same node within microseconds. The tour pauses there; press Play.",
    example: "nightcore",
    fields: { duration: "10s" },
    fromNanos: 6 * SECOND,
    follow: "request write",
    highlight: "call 3090 on node 1",
    cues: [{ atNanos: 6_024_080 * MICROSECOND, speed: SLOWEST, pauses: true }],
  },
  {
    title: "An invariant catches a bug",
    text: "This primary has an injected bug: it orders a record as soon as one storage node has it, instead of all three. Watch for a few seconds. When a cut passes a record that a replica lacks, an invariant stops the run and the debugger opens at that step.",
    example: "boki",
    fields: { check: "on", mutation: "cutUsesMax" },
    fromNanos: 0,
  },
];
