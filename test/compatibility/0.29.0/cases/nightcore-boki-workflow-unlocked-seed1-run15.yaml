# workflow unlocked: no item is locked once all workflows have finished.
#
# workflow unlocked, at 492.000 ms: own0/200175219235555 is still locked after all workflows have finished
#
# Found by `bokisim fuzz --system nightcore-boki --seed 1 --mutation abortsKeepLocks`, run 15: 5 faults, 18 operations,
# 8 nodes; shrunk to 0 faults, 1 operation, 3 nodes.
# Replay it by passing this file to `bokisim run`. Times are in nanoseconds since the deployment came up.

format: bokisim-case-2
case:
  system: nightcore-boki
  seed: 892932229
  mutation: abortsKeepLocks
  population: { engines: 1, storages: 1, sequencers: 1 }
  settings: { metalogReplicas: 1, userlogReplicas: 1, indexReplicas: 1, library: beldi }
  requests:
    - atNanos: 0
      count: 1
      gapNanos: 119000
      connections: 3
      inputBytes: 0
      logBook: 0
      operations:
        - op: workflow
          method: Program.Run
          input:
            group: 0
            steps:
              - op: transaction
                steps:
                  - op: callAll
                    branches:
                      - - { op: write, table: own, key: 1, n: 0, onlyIf: { field: n, is: below, value: 2 } }
                      - [ { op: write, table: locked, key: 1, n: 1 } ]
                  - op: call
                    steps: [ { op: abort } ]
  workflowFunctions: { language: python, maxWorkers: 4 }
  startUpNanos: 73000000
expected: { version: 0.29.0, digest: dcd35dd72fe429fd, failures: [ workflow unlocked ] }
