# yaml-language-server: $schema=./scenario.schema.json
#
# A workflow of ten reads and writes of 256 bytes, on BokiFlow and without an exactly-once guarantee.
#
# The authors of Halfmoon measured their build of Boki on the artifact's cluster, in another AWS region:
# pkusys/Halfmoon-bench (Apache-2.0), in experiments/logsize. The values for 30 requests/s are from summary.json at commit
# d3d40c8, and the others from boki/lat_boki_0.txt at 0c30271. Later commits deleted both files.
#
# Nothing was tuned on these values. docs/results/validation.md explains why they are weak evidence.
name: third-party-read-write
summary: A workflow of ten reads and writes on BokiFlow, beside a third party's measurements
system: nightcore-boki
application: apps/read-write.yaml
warmup: 300ms
duration: 3s
cluster: { nodes: 8, coresPerNode: 8, dynamodbTableLimits: on }
nightcore:
  engineThreads: 4
  gatewayThreads: 2
  balancing: roundRobin
  rateExponent: 0.8
  goSlotsPerThread: 8
log: { storages: 3, sequencers: 3 }
boki:
  localCut: 300us
  globalCut: 300us
  metalogReplicas: 3
  userlogReplicas: 3
  indexReplicas: 8
  storageThreads: 2
  sequencerThreads: 2
  engineCache: on
  propagateAuxData: off
workload:
  - { name: wrk2, arrival: { constantRate: { rate: 30/s } } }
variants:
  - name: BokiFlow, 1 read, 100/s
    set:
      workload.wrk2.arrival.constantRate.rate: 100/s
      duration: 1s
      variables: { reads: 1 }
      measured: { request.p50: 111.94ms }
  - name: BokiFlow, 5 reads, 30/s
    set: { measured: { request.p50: 99.47ms } }
  - name: BokiFlow, 9 reads, 400/s
    set:
      workload.wrk2.arrival.constantRate.rate: 400/s
      duration: 500ms
      variables: { reads: 9 }
      measured: { request.p50: 90.95ms }
  - name: unsafe baseline, 5 reads, 30/s
    set: { workflows.library: unsafe, measured: { request.p50: 76.56ms } }
