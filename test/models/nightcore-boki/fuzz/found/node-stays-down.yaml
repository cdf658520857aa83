# A node crashes and never restarts. Its leftover payload file must not be reported as a leak (I12).
format: bokisim-case-2
case:
  system: nightcore-boki
  seed: 2
  costs: true
  population: { engines: 2, storages: 1, sequencers: 1 }
  settings:
    {
      indexRebuild: true,
      metalogReplicas: 1,
      userlogReplicas: 1,
      indexReplicas: 1,
      balancing: leastLoad,
      restartEveryNanos: 3000000000,
    }
  network: { latency: { kind: lognormal, median: 60000, sigma: 1 } }
  requests:
    - { atNanos: 1635000, count: 1, gapNanos: 0, connections: 1, inputBytes: 0, logBook: 0, operations: [] }
    - atNanos: 951000
      count: 1
      gapNanos: 0
      connections: 1
      inputBytes: 0
      logBook: 0
      operations:
        - op: workflow
          method: Program.Run
          input: { group: 0, steps: [] }
    - {
        atNanos: 1411000,
        count: 1,
        gapNanos: 0,
        connections: 1,
        inputBytes: 1460,
        logBook: 0,
        operations: [],
      }
    - atNanos: 0
      count: 1
      gapNanos: 0
      connections: 1
      inputBytes: 0
      logBook: 0
      operations:
        - op: workflow
          method: Program.Run
          input: { group: 0, steps: [] }
  faults:
    timed:
      - number: 0
        atNanos: 2695000
        forNanos: 0
        fault:
          kind: crash
          of: { names: [engine-2] }
          wholeHost: false
  healNanos: 17282000
  staysDown: [engine-2]
  functions: [{ name: f1, language: go, minWorkers: 8, maxWorkers: 8, outputBytes: 0 }]
  workflowFunctions: { language: python, minWorkers: 8, maxWorkers: 8 }
  startUpNanos: 55000000
