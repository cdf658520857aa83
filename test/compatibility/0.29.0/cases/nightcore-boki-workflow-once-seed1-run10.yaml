# workflow once: no effect of a workflow is applied twice.
#
# workflow once, at 110.000 ms: an effect of a workflow was applied 2 times
#
# Found by `bokisim fuzz --system nightcore-boki --seed 1 --mutation ownProposal`, run 10: 100 faults, 49 operations, 9
# nodes; shrunk to 1 fault, 1 operation, 9 nodes.
# Replay it by passing this file to `bokisim run`. Times are in nanoseconds since the deployment came up.

format: bokisim-case-2
case:
  system: nightcore-boki
  seed: 408546657
  mutation: ownProposal
  shuffleTies: true
  population: { engines: 3, storages: 3, sequencers: 3, spareStorages: 0, spareSequencers: 0 }
  settings:
    {
      offlineBackups: true,
      indexRebuild: true,
      syncAtViewEnd: true,
      restartCutDelayNanos: 0,
      retransmitBackoffMax: 16,
      localCutNanos: 48000,
      globalCutNanos: 267000,
      metalogReplicas: 2,
      userlogReplicas: 2,
      indexReplicas: 3,
      physicalLogs: 1,
      sealTailEntries: 8,
      maxLiveRecords: 4,
      flushIntervalNanos: 951000,
      engineCache: true,
      propagateAuxData: true,
      journal: false,
      blockingReadLimitNanos: 1716000,
      sequencerThreads: 2,
      connectionsPerPeer: 0,
      remoteIndexShare: 1,
      engineThreads: 4,
      gatewayThreads: 1,
      connectionsPerThread: 1,
      balancing: roundRobin,
      maxRunningPerNode: 0,
      rateExponent: 0,
      averageWeight: 0.001,
      averageSamplesMin: 2,
      rateTimeConstantNanos: 0,
      limitCoefficient: 1.5,
      expectedCoefficient: 2,
      concurrencyLimiter: true,
      growthIntervalNanos: 4947000,
      alwaysGrow: false,
      shrinking: true,
      goSlotsPerThread: 1,
      restartEveryNanos: 30000000,
      restartAfterNanos: 60000000,
      collectors: 2,
      collectEvery: 5000000
    }
  network:
    {
      latency: { kind: exponential, mean: 60000, floor: 20000 },
      zookeeperDelay: { kind: uniform, low: 50000, high: 3000000 }
    }
  requests:
    - atNanos: 277
      count: 1
      gapNanos: 0
      connections: 1
      inputBytes: 0
      logBook: 0
      operations: [ { op: workflowAsync, method: Trip.Book } ]
  faults:
    timed:
      - number: 93
        atNanos: 281
        forNanos: 44924916
        fault:
          kind: pause
          of: { names: [ storage-2 ] }
  healNanos: 52348178
  functions:
    [
      { name: f1, language: go, minWorkers: 1, maxWorkers: 1, outputBytes: 0 },
      { name: f2, language: go, minWorkers: 1, maxWorkers: 1, outputBytes: 0 },
      { name: f3, language: go, maxWorkers: 20, outputBytes: 0 }
    ]
  workflowFunctions: { language: node, maxWorkers: 4 }
  startUpNanos: 73000000
expected: { version: 0.29.0, digest: fd962ef857dce558, failures: [ workflow once ] }
