# yaml-language-server: $schema=./scenario.schema.json
#
# Travel reservation as workflows: on BokiFlow, on Beldi and without any guarantee, as the authors of Boki measured it.
#
# The published comparison is not like for like. BokiFlow's scans asked for a table that there is not (`emptyScans`), so every search and every recommendation
# came back empty, while Beldi went on to read the rates of up to five hotels. "BokiFlow" does as it did then, "BokiFlow, scans that find" what it would have
# taken, which is some 40 % more at the median. Beldi then takes 2.7 times as long, not 3.8 times.
name: published-travel
summary: Travel reservation on BokiFlow, on Beldi and without a guarantee, against published latencies
system: nightcore-boki
application: apps/travel.yaml
warmup: 1s
duration: 20s
cluster: { nodes: 8, coresPerNode: 8 }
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
