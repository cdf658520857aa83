# Every kind of fault, one after the other or again and again, orders of the operator, and the defects of the release.
name: faults
summary: What goes wrong in a log, and what it costs
duration: 380ms
warmup: 20ms
cluster:
  {
    engines: 4,
    storages: 4,
    sequencers: 3,
    spareEngines: 1,
    spareStorages: 1,
    spareSequencers: 1,
    workersPerEngine: 8,
  }
boki:
  { localCut: 300us, globalCut: 300us, zookeeperSessionTimeout: 50ms, operationTimeout: 100ms, journal: on }
workload:
  - name: all
    arrival: { poisson: { rate: 2k/s } }
    mix: { append: 80%, readPrev: 20% }
faults:
  - { at: 30ms, for: 10ms, pause: any storage }
  - { at: 35ms, for: 5ms, slowCpu: { of: engines, factor: 3x } }
  - { at: 40ms, reset: { of: storage-1, and: sequencers } }
  - { at: 45ms, reset: gateway }
  - { at: 50ms, for: 10ms, partition: { of: storage-2, from: [engine-1, engine-2], shape: oneWay } }
  - { at: 60ms, for: 5ms, partition: any backup }
  - { at: 65ms, for: 10ms, loss: { of: storages, to: sequencers, bothWays: on, share: 5% } }
  - { at: 75ms, for: 5ms, duplicate: { of: engines, to: storages, bothWays: on, share: 10% } }
  - { at: 80ms, for: 5ms, corrupt: { of: engine-3, to: storages, bothWays: on, share: 1% } }
  - { at: 85ms, for: 10ms, delay: { of: zookeeper, to: storages, bothWays: on, by: uniform 5ms 10ms } }
  - { at: 95ms, for: 5ms, reorder: { of: nodes, to: storages, bothWays: on } }
  - { at: 96ms, for: 5ms, reorder: engine-1 }
  - { at: 100ms, for: 5ms, bandwidth: { of: any engine, to: storages, bothWays: on, slow: 10x } }
  - { at: 105ms, for: 10ms, disk: { of: storage-2, slow: 10x } }
  - { at: 115ms, for: 2ms, disk: { of: storage-3, stalled: on } }
  - { at: 120ms, for: 2ms, disk: { of: storage-3, full: on } }
  - {
      at: 125ms,
      for: 5ms,
      disk:
        {
          of: storage-1,
          writeErrors: 10%,
          readErrors: 10%,
          torn: 0%,
          unsyncedLoss: 0%,
          misdirected: 0%,
          corrupt: 0%,
        },
    }
  - { at: 130ms, for: 10ms, clock: { of: sequencers, offset: -5ms, drift: 100ppm } }
  - { every: exponential 20ms, for: uniform 1ms 5ms, from: 140ms, until: 180ms, pause: any 2 workers }
  - { at: 190ms, for: 60ms, crash: primary of log 1 }
  - { at: 270ms, for: 20ms, crash: { of: storage-4, host: off, disk: kept } }
  - { at: 275ms, crash: { of: engine-4, disk: lost } }
heal: 320ms
defects: [P6]
reconfigure:
  - { at: 150ms }
  - { at: 250ms, sequencers: [3, 1, 2] }
variants:
  - name: as designed
  - name: as released
    set: { profile: published, boki.journal: off }
  - name: two defects
    set: { defects: [P3, P9] }
expect:
  - append.count > 10
  - append.outage < 400ms
