/** The guided tour of the default page. A stop is only data: fields of a scenario, and where to start it. */

import { MILLISECOND, type Nanos, SECOND } from "../sim/units.ts";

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
}

const CRASH = { duration: "15s", faults: [{ at: "3s", crash: "primary" }] };

export const TOUR: readonly Stop[] = [
  {
    title: "One append in slow motion",
    text: "A function appends a record, and its engine sends the record to three storage nodes. They report their progress to the primary sequencer, which orders the record in its next cut. The append returns when a majority of the sequencers has that cut.",
    example: "boki",
    fields: {},
    fromNanos: 2 * SECOND,
    follow: "append",
  },
  {
    title: "The cut interval sets the latency",
    text: "Most of an append is spent waiting for two timers. The grey lines show cuts every millisecond, and this run makes a global cut every 5 ms. Fewer cuts mean fewer messages, but every append waits longer. Try the globalCut slider.",
    example: "boki",
    fields: { duration: "10s", boki: { localCut: "1ms", globalCut: "5ms" } },
    against: { duration: "10s" },
    fromNanos: 3 * SECOND,
  },
  {
    title: "Crash the primary",
    text: "The primary sequencer crashes at 3 s, and appends stop because no cut is made. Several seconds later ZooKeeper expires its session. The controller then seals the log and installs a new view. You can select any node and break it too.",
    example: "boki",
    fields: CRASH,
    fromNanos: 1_500 * MILLISECOND,
    select: "sequencer-1",
  },
  {
    title: "The same crash on the released code",
    text: "The released Boki has no failure detector, so appends stop until an operator reconfigures the log. The grey lines show the previous stop, which recovered by itself.",
    example: "boki",
    fields: { ...CRASH, profile: "published" },
    against: CRASH,
    fromNanos: 2 * SECOND,
  },
  {
    title: "An invariant catches a bug",
    text: "This primary has an injected bug: it orders a record as soon as one storage node has it, instead of all three. Clients notice nothing. Watch for a few seconds: when a cut overtakes a replica, an invariant stops the run and the debugger opens at that step.",
    example: "boki",
    fields: { check: "on", mutation: "cutUsesMax" },
    fromNanos: 0,
  },
];
