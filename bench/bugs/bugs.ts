/** The published bugs that the benchmark searches for. The header of each model names its sources. */

export interface PublishedBug {
  /** The model, in this folder. `NAME.ts` defines the system `bugs-NAME`. */
  readonly file: string;
  /** The mutation that injects the bug. `schedules/MUTATION.yaml` reaches it without the fuzzer. */
  readonly mutation: string;
  /** The invariants that the bug violates. Any other failure is a defect of the model or of the fuzzer. */
  readonly breaks: readonly string[];
  /** The settings that are fixed. The fuzzer chooses the others. */
  readonly settings: Readonly<Record<string, number>>;
  /** Whether the model was written without knowledge of the search, and has not influenced it. */
  readonly isHeldOut: boolean;
}

export const BUGS: readonly PublishedBug[] = [
  {
    file: "raft.ts",
    mutation: "countsOldReplicas",
    breaks: ["leaderCompleteness", "stateMachineSafety"],
    settings: { servers: 3 },
    isHeldOut: false,
  },
  {
    file: "raft.ts",
    mutation: "reconfiguresEarly",
    breaks: ["leaderCompleteness", "stateMachineSafety"],
    settings: { servers: 4 },
    isHeldOut: false,
  },
  {
    file: "paxos.ts",
    mutation: "acceptWithoutPromise",
    breaks: ["agreement"],
    settings: { acceptors: 3 },
    isHeldOut: false,
  },
  {
    file: "kafka.ts",
    mutation: "truncatesToHighWatermark",
    breaks: ["durability"],
    settings: {},
    isHeldOut: false,
  },
  { file: "lease.ts", mutation: "noFencing", breaks: ["noLostUpdate"], settings: {}, isHeldOut: false },
  {
    file: "chain.ts",
    mutation: "skipsResend",
    breaks: ["updatePropagation"],
    settings: {},
    isHeldOut: false,
  },
  {
    file: "zab.ts",
    mutation: "persistsEpochFirst",
    breaks: ["leaderCompleteness"],
    settings: {},
    isHeldOut: false,
  },
  {
    file: "vr.ts",
    mutation: "truncatesBeforeTransfer",
    breaks: ["durability"],
    settings: {},
    isHeldOut: false,
  },
  {
    file: "percolator.ts",
    mutation: "noRollbackRecord",
    breaks: ["atomicity"],
    settings: {},
    isHeldOut: false,
  },
  {
    file: "bookkeeper.ts",
    mutation: "unfencedRecoveryReads",
    breaks: ["durability"],
    settings: {},
    isHeldOut: false,
  },
  {
    file: "vr-recovery.ts",
    mutation: "forgetsViewChange",
    breaks: ["durability"],
    settings: {},
    isHeldOut: false,
  },
  {
    file: "cassandra.ts",
    mutation: "skipsEmptyProposal",
    breaks: ["noResurrection"],
    settings: {},
    isHeldOut: true,
  },
  {
    file: "mongodb.ts",
    mutation: "adoptsAnyCommitPoint",
    breaks: ["neverRollBackCommitted", "leaderCompleteness"],
    settings: {},
    isHeldOut: true,
  },
  {
    file: "transactions.ts",
    mutation: "keepsEpoch",
    breaks: ["atomicity", "completion"],
    settings: {},
    isHeldOut: true,
  },
];

export const modelOf = ({ file }: PublishedBug): string => file.replace(/\.ts$/, "");
export const urlOf = ({ file }: PublishedBug): URL => new URL(file, import.meta.url);
