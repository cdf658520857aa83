# queue byLog: a consumer gets the oldest available message, according to the order of the log.
#
# queue byLog, at 3.000 ms: the pop at 0000000100000003 got nothing instead of the message at 0000000100000001
#
# Found by `bokisim fuzz --system nightcore-boki --seed 1 --mutation takesTwo`, run 0: 2 faults, 101 operations, 11
# nodes; shrunk to 0 faults, 5 operations, 3 nodes.
# Replay it by passing this file to `bokisim run`. Times are in nanoseconds since the deployment came up.

format: bokisim-case-2
case:
  system: nightcore-boki
  seed: 1
  mutation: takesTwo
  costs: true
  population: { engines: 1, storages: 1, sequencers: 1 }
  settings: { metalogReplicas: 1, userlogReplicas: 1, indexReplicas: 1 }
  requests:
    - atNanos: 0
      count: 2
      gapNanos: 0
      connections: 5
      inputBytes: 0
      logBook: 0
      operations: [ { op: push, shard: 0 } ]
    - atNanos: 0
      count: 3
      gapNanos: 0
      connections: 5
      inputBytes: 0
      logBook: 0
      operations: [ { op: pop, shard: 0 } ]
  functions: [ { name: f1, language: go, minWorkers: 8, maxWorkers: 8, outputBytes: 0 } ]
  workflowFunctions: { language: python, minWorkers: 8, maxWorkers: 8 }
  startUpNanos: 55000000
expected: { version: 0.29.0, digest: 57e7ab8c790261f3, failures: [ queue byLog ] }
