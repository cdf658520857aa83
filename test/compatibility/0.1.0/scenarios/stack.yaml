# Functions on Nightcore that use the shared log.
name: stack
summary: Accounts on the log, from their clients to the disks
system: nightcore-boki
application: apps/accounts.yaml
duration: 150ms
warmup: 50ms
check: on
cluster: { nodes: 3, coresPerNode: 4 }
log:
  { storages: 4, sequencers: 3, spareStorages: 1, spareSequencers: 1, coresPerHost: 4, zookeeperDelay: 1ms }
boki: { localCut: 300us, globalCut: 300us, indexReplicas: 3, engineCache: on, blockingReadLimit: 10ms }
disk: { readLatency: 90us, syncLatency: 100us, bandwidth: 1GB/s }
nightcore: { membership: zookeeper }
workload:
  - name: clients
    arrival: { poisson: { rate: 1k/s, connections: 100 } }
faults:
  - { at: 120ms, for: 20ms, pause: storage-1 }
expect:
  - request.failed = 0
