# yaml-language-server: $schema=./scenario.schema.json
#
# A validation point (docs/results/validation.md). No constant or mechanism was tuned on it, and none may be.
# The set-up is that of published-travel, at the load of this measurement.
#
# The measurement is from the authors' artifact, https://github.com/ut-osa/boki-benchmarks.
name: validation-travel-boki-300
summary: "Validation point: travel reservation on BokiFlow at 300 requests/s"
system: nightcore-boki
application: apps/travel.yaml
warmup: 1s
duration: 20s
cluster: { nodes: 8, coresPerNode: 8, dynamodbTableLimits: on }
nightcore:
  engineThreads: 4
  gatewayThreads: 2
  balancing: roundRobin
  rateExponent: 0.8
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
  - name: wrk2
    arrival: { constantRate: { rate: 100/s } }
    mix: travellers
variants:
  - name: BokiFlow, 300/s
    set:
      workflows.emptyScans: on
      workload.wrk2.arrival.constantRate.rate: 300/s
      measured: { request.p50: 19.21ms, request.p99: 26.33ms }
