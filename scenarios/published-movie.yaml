# yaml-language-server: $schema=./scenario.schema.json
#
# The movie review workflows of the Boki paper, on BokiFlow, on Beldi and without an exactly-once guarantee.
# These workflows do not scan tables, so both libraries do the same work, unlike in published-travel.
#
# The `measured` values are calibration points: the model was tuned on them (docs/results/validation.md).
name: published-movie
summary: Movie reviews on BokiFlow, Beldi and a baseline, compared with published latencies
system: nightcore-boki
application: apps/movie.yaml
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
  - { name: wrk2, arrival: { constantRate: { rate: 50/s } } }
variants:
  - name: BokiFlow, 50/s
    set: { measured: { request.p50: 25.74ms, request.p99: 38.73ms } }
  - name: BokiFlow, 100/s
    set:
      workload.wrk2.arrival.constantRate.rate: 100/s
      measured: { request.p50: 25.96ms, request.p99: 42.01ms }
  - name: Beldi, 50/s
    set:
      workflows.library: beldi
      measured: { request.p50: 101.91ms, request.p99: 163.60ms }
  - name: Beldi, 100/s
    set:
      workflows.library: beldi
      workload.wrk2.arrival.constantRate.rate: 100/s
      measured: { request.p50: 98.62ms, request.p99: 198.95ms }
  - name: no guarantee
    set: { workflows.library: unsafe }
expect:
  - request.failed = 0
