/** The scenarios in the menu of the default page. Their loads are low, so that a replay after a click is short. */

import type { Example } from "./page-data.ts";

const BOKI = `name: boki
summary: Storage nodes keep a shared log, and sequencers order it
duration: 30s
warmup: 0s
cluster:
  engines: 3
  workersPerEngine: 8
  storages: 3
  sequencers: 3
  spareStorages: 1
  spareSequencers: 1
boki: { localCut: 1ms, globalCut: 1ms }
workload:
  - name: users
    arrival: { poisson: { rate: 300/s } }
    mix: { append: 80%, readPrev: 20% }
`;

/** A built-in application. The example names it without a folder, so that the two downloads work side by side. */
export const EXAMPLE_APPLICATION = "guestbook.yaml";

const NIGHTCORE = `name: nightcore
summary: A guestbook on the Nightcore runtime, with two functions and two stores
system: nightcore
application: ${EXAMPLE_APPLICATION}
duration: 30s
warmup: 0s
cluster: { nodes: 2 }
workload:
  - name: visitors
    arrival: { poisson: { rate: 500/s } }
`;

const RAFT = `name: raft
summary: "A log on a Raft group: the leader replicates each entry to a majority"
system: raft
duration: 30s
warmup: 0s
check: on
settings: { nodes: 5 }
workload:
  - name: writers
    arrival: { poisson: { rate: 200/s } }
`;

const PAXOS = `name: paxos
summary: "Single-decree Paxos: writes compete for one register, and reads return the chosen value"
system: paxos
duration: 30s
warmup: 0s
check: on
workload:
  - name: readers
    arrival: { poisson: { rate: 200/s } }
    start: 1500ms
    mix: { read: 100% }
  - name: writers
    arrival: { poisson: { rate: 100/s } }
    start: 1s
    stop: 1050ms
    mix: { write: 100% }
`;

export const EXAMPLES: readonly Example[] = [
  { id: "boki", title: "Boki", file: "boki.yaml", text: BOKI },
  { id: "nightcore", title: "Nightcore", file: "nightcore.yaml", text: NIGHTCORE },
  { id: "raft", title: "Raft", file: "raft.yaml", text: RAFT },
  { id: "paxos", title: "Paxos", file: "paxos.yaml", text: PAXOS },
];
