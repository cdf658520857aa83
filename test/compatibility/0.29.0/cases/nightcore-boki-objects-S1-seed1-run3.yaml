# objects S1: an object view cached in a record's aux data equals the object's state after that record.
#
# objects S1, at 63.000 ms: an object view cached in a record's aux data equals the object's state after that record
#
# Found by `bokisim fuzz --system nightcore-boki --seed 1 --mutation trimsBeyondSafe`, run 3: 7 faults, 39 operations, 7
# nodes; shrunk to 0 faults, 4 operations, 3 nodes.
# Replay it by passing this file to `bokisim run`. Times are in nanoseconds since the deployment came up.

format: bokisim-case-2
case:
  system: nightcore-boki
  seed: 29300743
  mutation: trimsBeyondSafe
  population: { engines: 1, storages: 1, sequencers: 1 }
  settings: { metalogReplicas: 1, userlogReplicas: 1, indexReplicas: 1, collectors: 1, collectEvery: 5000000 }
  requests:
    - atNanos: 0
      count: 2
      gapNanos: 0
      connections: 2
      inputBytes: 0
      logBook: 0
      operations:
        - { op: workflow, method: Shop.Buy }
        - { op: objects, action: { does: push, object: b } }
  functions: [ { name: f2, language: go, minWorkers: 1, maxWorkers: 1, outputBytes: 0 } ]
  workflowFunctions: { language: go, maxWorkers: 8 }
  startUpNanos: 55000000
expected: { version: 0.29.0, digest: 1aea32288a187f09, failures: [ objects S1 ] }
