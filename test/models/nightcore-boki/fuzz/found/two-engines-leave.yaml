# Two engines leave ZooKeeper at once. The gateway must not admit calls under a limit that counts them (I9).
format: bokisim-case-2
case:
  system: nightcore-boki
  seed: 2
  population: { storages: 1, sequencers: 1 }
  settings: { metalogReplicas: 1, userlogReplicas: 1, maxRunningPerNode: 1 }
  network: { latency: { kind: uniform, low: 10000, high: 400000 } }
  requests:
    - {
        atNanos: 105660842,
        count: 2,
        gapNanos: 24000,
        connections: 3,
        inputBytes: 0,
        logBook: 0,
        operations: [],
      }
    - atNanos: 105660842
      count: 3
      gapNanos: 0
      connections: 3
      inputBytes: 0
      logBook: 0
      operations:
        - op: objects
          action: { does: change, reads: [b, c], writes: [b, a], meanwhile: [] }
  faults:
    timed:
      - number: 82
        atNanos: 80455158
        forNanos: 3251000
        fault:
          kind: link
          of: { names: [engine-1, engine-2] }
          to: { names: [zookeeper] }
          bothWays: false
          rule: { extraLatency: { kind: constant, value: 43946000 } }
  healNanos: 125800113
  functions: [{ name: f1, language: go, minWorkers: 2, maxWorkers: 2, outputBytes: 0 }]
  workflowFunctions: { language: go, maxWorkers: 2 }
  startUpNanos: 78000000
