# A re-execution takes longer than a round of the restarter. The restarts must end with the workflow (`stuck`).
format: bokisim-case-2
case:
  system: nightcore-boki
  seed: 5
  population: { storages: 1, sequencers: 2 }
  settings:
    {
      metalogReplicas: 2,
      userlogReplicas: 1,
      engineCache: false,
      remoteIndexShare: 1,
      balancing: roundRobin,
      restartEveryNanos: 30000000,
      restartAfterNanos: 6000000,
    }
  network: { latency: { kind: constant, value: 400000 } }
  requests:
    - atNanos: 0
      count: 1
      gapNanos: 0
      connections: 1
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
                      - [{ op: write, table: locked, key: 0, n: 2 }, { op: change, table: locked, key: 0 }]
                      - - op: callAll
                          branches:
                            - [{ op: change, table: own, key: 0 }]
                            - - { op: read, table: locked, key: 0 }
                              - {
                                  op: write,
                                  table: locked,
                                  key: 0,
                                  n: 2,
                                  onlyIf: { field: n, is: equal, value: 1 },
                                }
                  - { op: write, table: locked, key: 0, n: 2, onlyIf: { field: n, is: equal, value: 1 } }
                  - { op: call, steps: [] }
  functions: [{ name: f3, language: go, minWorkers: 2, maxWorkers: 2, outputBytes: 0 }]
  workflowFunctions: { language: python, maxWorkers: 8 }
  startUpNanos: 55000000
