# A restarted server ignored the snapshots that it had read before it found the start of the log.


format: bokisim-case-2
case:
  system: replicated-counter
  seed: 1
  settings:
    {
      servers: 1,
      maxAppendsInFlight: 1,
      maxReadsInFlight: 8,
      snapshotEvery: 5000000,
      snapshotsIn: log,
      requestTimeout: 10000000,
      raftHeartbeat: 4000000,
      raftElectionTimeout: 10000000,
      corfuChains: 1,
      corfuSpares: 0,
      corfuManagers: 2,
      corfuFillWait: 20000000,
      corfuProbeEvery: 50000000,
      corfuDetection: 100000000,
      scalogReplicas: 2,
      scalogReportEvery: 20000,
      scalogCutEvery: 1000000,
      scalogHeartbeat: 4000000,
      scalogDetection: 20000000,
      scalogElectionTimeout: 50000000,
      erwinSpares: 0,
      erwinMemory: 16384,
      erwinResendEvery: 5000000,
      erwinProbeEvery: 5000000,
      erwinDetection: 200000000,
      bokiStorages: 4,
      bokiSpareStorages: 0,
      bokiSpareSequencers: 0,
      bokiUserlogReplicas: 2,
      bokiIndexReplicas: 2,
      bokiLocalCut: 100000,
      bokiGlobalCut: 1000000,
      bokiEngineCache: true,
      bokiZookeeperSessionTimeout: 40000000,
      bokiOfflineBackups: true,
      bokiIndexRebuild: true,
      bokiSyncAtViewEnd: true,
      bokiRestartCutDelay: 0,
      bokiRetransmitBackoffMax: 16
    }
  network: { latency: { kind: lognormal, median: 53000, sigma: 1.5 } }
  requests:
    [
      { client: 1, atNanos: 2857271, operation: add },
      { client: 1, atNanos: 3563634, operation: add },
      { client: 2, atNanos: 38977520, operation: add },
      { client: 2, atNanos: 38977521, operation: add },
      { client: 1, atNanos: 39707641, operation: add },
      { client: 1, atNanos: 39707642, operation: add },
      { client: 1, atNanos: 40057054, operation: add },
      { client: 1, atNanos: 40057055, operation: add },
      { client: 1, atNanos: 40057056, operation: add },
      { client: 2, atNanos: 149764220, operation: add },
      { client: 1, atNanos: 150494341, operation: add },
      { client: 1, atNanos: 232538543, operation: add },
      { client: 1, atNanos: 301693584, operation: add },
      { client: 1, atNanos: 321487272, operation: add },
      { client: 1, atNanos: 429438924, operation: add },
      { client: 1, atNanos: 539390853, operation: add },
      { client: 2, atNanos: 647627448, operation: add },
      { client: 1, atNanos: 648357569, operation: add },
      { client: 2, atNanos: 673841096, operation: add },
      { client: 1, atNanos: 1164339656, operation: add }
    ]
  faults:
    timed:
      - number: 87
        atNanos: 492482902
        forNanos: 23540000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 88
        atNanos: 496965171
        forNanos: 26730850
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ node-1, server-1 ] }
          from: { names: [ node-2, node-3 ] }
      - number: 89
        atNanos: 523696022
        forNanos: 15694830
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ node-3 ] }
          from: { names: [ node-1, server-1 ] }
      - number: 90
        atNanos: 539390852
        forNanos: 71171062
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ node-2, node-3, node-1 ] }
      - number: 92
        atNanos: 574289130
        forNanos: 637000
        fault:
          kind: crash
          of: { names: [ node-3 ] }
          wholeHost: true
      - number: 96
        atNanos: 651760440
        forNanos: 189715310
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ node-3 ] }
          from: { names: [ node-2, node-1, server-1 ] }
  healNanos: 1217273390
