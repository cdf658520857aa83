# Vacuums trim the records that a confirmation replays. It must not report a wrong result (`counted`).
format: bokisim-case-2
case:
  system: nightcore-boki
  seed: 2
  population: { engines: 4, storages: 2 }
  settings:
    { userlogReplicas: 2, physicalLogs: 3, remoteIndexShare: 1, balancing: leastLoad, maxRunningPerNode: 1 }
  network:
    latency:
      kind: mixture
      weights: [0.97, 0.03]
      parts: [{ kind: constant, value: 50000 }, { kind: constant, value: 3000000 }]
  requests:
    - atNanos: 1267000
      count: 7
      gapNanos: 0
      connections: 12
      inputBytes: 0
      logBook: 0
      operations: [{ op: vacuumLeased, restNanos: 0 }]
    - atNanos: 0
      count: 1
      gapNanos: 4830000
      connections: 5
      inputBytes: 0
      logBook: 0
      operations: [{ op: pushLeased }, { op: lease, leaseNanos: 3000000, nanos: 707000 }]
  functions: [{ name: f1, language: go, maxWorkers: 1, outputBytes: 0 }]
  workflowFunctions: { language: node, maxWorkers: 1 }
  startUpNanos: 75000000
