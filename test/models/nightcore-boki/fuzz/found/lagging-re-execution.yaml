# A re-execution reads a lagging index and repeats a write without effect, which does not violate `skipped`.
format: bokisim-case-2
case:
  system: nightcore-boki
  seed: 2
  settings:
    {
      localCutNanos: 29000,
      userlogReplicas: 2,
      indexReplicas: 2,
      journal: true,
      connectionsPerPeer: 0,
      balancing: leastLoad,
      restartEveryNanos: 30000000,
      restartAfterNanos: 6000000,
    }
  network:
    latency:
      kind: mixture
      weights: [0.97, 0.03]
      parts: [{ kind: constant, value: 50000 }, { kind: constant, value: 3000000 }]
  requests:
    - atNanos: 0
      count: 5
      gapNanos: 45000
      connections: 5
      inputBytes: 0
      logBook: 0
      operations: [{ op: push, shard: 0 }]
    - atNanos: 0
      count: 5
      gapNanos: 1649000
      connections: 5
      inputBytes: 0
      logBook: 0
      operations:
        - {
            op: workflow,
            method: Bank.Move,
            input: { first: 0, thinksMillis: 1, givesUp: false, catches: true },
          }
    - atNanos: 0
      count: 1
      gapNanos: 0
      connections: 1
      inputBytes: 0
      logBook: 0
      operations: [{ op: push, shard: 0 }]
    - atNanos: 0
      count: 2
      gapNanos: 187000
      connections: 2
      inputBytes: 0
      logBook: 0
      operations: [{ op: workflow, method: Shop.Buy }, { op: push, shard: 0 }]
  healNanos: 294286000
  functions: [{ name: f1, language: go, minWorkers: 2, maxWorkers: 2, outputBytes: 0 }]
  workflowFunctions: { language: python, maxWorkers: 4 }
  startUpNanos: 75000000
