# A callee logs its result, and then fails to log its end. The read locks of its transaction must be free (`unlocked`).
format: bokisim-case-2
case:
  system: nightcore-boki
  seed: 1
  population: { storages: 2, sequencers: 1, engines: 2 }
  settings: { metalogReplicas: 1, userlogReplicas: 2, balancing: roundRobin, indexReplicas: 2 }
  requests:
    - atNanos: 25789000
      count: 2
      gapNanos: 3738000
      connections: 2
      inputBytes: 0
      logBook: 0
      operations:
        - op: workflow
          method: Program.Run
          input:
            group: 1
            steps:
              - op: call
                steps:
                  - op: transaction
                    steps: [{ op: read, table: own, key: 0 }]
                  - op: callAll
                    branches:
                      - [{ op: read, table: plain, key: 1 }]
                      - [{ op: scan }]
  faults:
    timed:
      - number: 0
        atNanos: 60759000
        fault: { kind: partition, shape: ring, of: { part: nodes } }
  healNanos: 216710000
  functions: [{ name: f3, language: go, maxWorkers: 1, outputBytes: 0 }]
  workflowFunctions: { language: node, maxWorkers: 8 }
  startUpNanos: 75000000
