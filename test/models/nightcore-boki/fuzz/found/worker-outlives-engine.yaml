# A paused worker removes a payload file after its engine has restarted, which does not violate I12.
format: bokisim-case-2
case:
  system: nightcore-boki
  seed: 2
  population: { storages: 1, sequencers: 1 }
  settings: { metalogReplicas: 1, userlogReplicas: 1 }
  requests:
    - atNanos: 0
      count: 1
      gapNanos: 5395000
      connections: 4
      inputBytes: 0
      logBook: 0
      operations:
        - op: invoke
          inputBytes: 10960
          operations:
            - { op: append, tags: [] }
  faults:
    timed:
      - number: 2
        fault:
          kind: crash
          of: { names: [engine-3] }
          wholeHost: false
        atNanos: 675000
        forNanos: 0
      - number: 3
        fault: { kind: pause, of: { part: running worker, count: 1 } }
        atNanos: 305000
        forNanos: 512000
  healNanos: 721000
  functions:
    [
      { name: f1, language: go, minWorkers: 1, maxWorkers: 1, outputBytes: 0 },
      { name: f2, language: go, minWorkers: 2, maxWorkers: 20, outputBytes: 0 },
    ]
  workflowFunctions: { language: go, maxWorkers: 8 }
  startUpNanos: 55000000
