# Boki lets any engine append to a LogBook. How much throughput would one fixed shard for each LogBook cost?
name: skew
warmup: 50ms
duration: 50ms
# Every engine has a worker for every client, so that no client waits for one.
cluster: { engines: 8, storages: 8, workersPerEngine: 640 }
boki:
  localCut: 300us
  globalCut: 300us
  indexReplicas: 4
  engineThreads: 4
  storageThreads: 2
  sequencerThreads: 2
workload:
  - name: writers
    arrival: { closedLoop: { clients: 640 } }
    mix: { append: 100% }
    recordSize: 1KiB
    logBooks: { count: 128 }
variants:
  - { name: any shard }
  - { name: fixed shard, set: { design: fixed-shard } }
sweep: { path: workload.writers.logBooks.zipf, values: [0, 1.5, 3, 5] }
