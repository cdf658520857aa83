name: boki
summary: Storage nodes keep a shared log, and sequencers order it
duration: 30s
warmup: 0s
cluster:
  engines: 3
  workersPerEngine: 8
  storages: 3
  sequencers: 3
  spareStorages: 1
  spareSequencers: 1
boki: { localCut: 1ms, globalCut: 1ms }
workload:
  - name: users
    arrival: { poisson: { rate: 300/s } }
    mix: { append: 80%, readPrev: 20% }
faults:
  - { at: 1309ms, crash: sequencer-1 }
