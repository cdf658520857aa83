# yaml-language-server: $schema=./scenario.schema.json
#
# Append latency for records of 128 B to 512 KiB.
#
# The released worker library accepts at most 2,496 bytes per append, including tags. This scenario raises
# that limit to show how the rest of the system would behave. An engine sends each record to three storage
# nodes over one network interface, so transmission time dominates for large records.
name: record-sizes
summary: Append latency for records of 128 B to 512 KiB
seed: 1
warmup: 300ms
duration: 1s
replications: 2
cluster: { engines: 8, storages: 3, sequencers: 3, workersPerEngine: 64 }
boki:
  localCut: 300us
  globalCut: 300us
  indexReplicas: 8
  engineThreads: 4
  storageThreads: 2
  sequencerThreads: 2
  gatewayThreads: 2
  engineCache: on
  appendSizeLimit: 1MiB
workload:
  - name: producers
    arrival: { paced: { clients: 16, interval: 20ms } }
    mix: { append: 100% }
    recordSize: 1KiB
    tagsPerRecord: 1
sweep:
  path: workload.producers.recordSize
  values: [128B, 1KiB, 4KiB, 16KiB, 64KiB, 256KiB, 512KiB]
expect:
  - append.failed = 0
