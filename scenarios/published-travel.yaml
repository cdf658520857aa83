# yaml-language-server: $schema=./scenario.schema.json
#
# The travel reservation workflows of the Boki paper, on BokiFlow, on Beldi and without an exactly-once
# guarantee.
#
# The published comparison is not like for like. BokiFlow's scans named a table that did not exist, so every
# search and recommendation returned nothing, while Beldi went on to read the rates of up to five hotels. The
# BokiFlow variants with measurements reproduce this (`emptyScans`). The variant "BokiFlow, scans that find"
# does the same work as Beldi.
#
# The `measured` values are calibration points: the model was tuned on them (docs/results/validation.md).
name: published-travel
summary: Travel reservation on BokiFlow, Beldi and a baseline, compared with published latencies
system: nightcore-boki
application: apps/travel.yaml
warmup: 1s
duration: 20s
cluster: { nodes: 8, coresPerNode: 8, dynamodbTableLimits: on }
nightcore: { engineThreads: 4, gatewayThreads: 2, balancing: roundRobin, rateExponent: 0.8 }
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
  propagateAuxData: on
workload:
  - { name: wrk2, arrival: { constantRate: { rate: 100/s } }, mix: travellers }
variants:
  - name: BokiFlow, 100/s
    set:
      workflows.emptyScans: on
      measured: { request.p50: 20.03ms, request.p99: 25.08ms }
  - name: BokiFlow, 200/s
    set:
      workflows.emptyScans: on
      workload.wrk2.arrival.constantRate.rate: 200/s
      measured: { request.p50: 18.99ms, request.p99: 25.38ms }
  - name: BokiFlow, scans that find
  - name: Beldi, 100/s
    set:
      workflows.library: beldi
      measured: { request.p50: 75.70ms, request.p99: 171.48ms }
  - name: Beldi, 200/s
    set:
      workflows.library: beldi
      workload.wrk2.arrival.constantRate.rate: 200/s
      measured: { request.p50: 75.29ms, request.p99: 169.06ms }
  - name: no guarantee
    set: { workflows.library: unsafe }
expect:
  - request.failed = 0
