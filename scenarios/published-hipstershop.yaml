# yaml-language-server: $schema=./scenario.schema.json
#
# HipsterShop on one worker server of 8 cores, as Nightcore's authors ran it. Its functions spend most of
# their CPU time decoding products and advertisements. In Go, a few threads do that for all workers of a
# function.
#
# Worker pool sizes (`pools`) come from the logs of the measured runs.
#
# The `measured` values are calibration points: the model was tuned on them (docs/results/validation.md).
name: published-hipstershop
summary: HipsterShop on one node, compared with published latencies
system: nightcore
profile: published
application: apps/hipstershop.yaml
duration: 6s
warmup: 3s
cluster: { nodes: 1, coresPerNode: 8, gatewayCores: 8, serviceCores: 8 }
nightcore:
  engineThreads: 1
  connectionsPerThread: 32
  gatewayThreads: 4
  maxRunningPerNode: 48
  balancing: leastLoad
  rateExponent: 0.8
  engineFirst: on
workload:
  - name: wrk2
    arrival: { timetable: { rate: 2k/s, connections: 64, threads: 4 } }
variants:
  - name: 2,000/s
    set:
      workload.wrk2.arrival.timetable.rate: 2000/s
      pools: { ProductCatalog: 11, Ad: 12, home: 10, product: 9, viewCart: 11, Recommendation: 8, Cart: 8 }
      measured: { request.p50: 3.74ms, request.p99: 9.38ms }
  - name: 2,200/s
    set:
      workload.wrk2.arrival.timetable.rate: 2200/s
      pools: { ProductCatalog: 13, Ad: 21, home: 9, product: 13, viewCart: 11, Recommendation: 8, Cart: 8 }
      measured: { request.p50: 4.03ms, request.p99: 10.73ms }
  - name: 2,500/s
    set:
      workload.wrk2.arrival.timetable.rate: 2500/s
      pools: { ProductCatalog: 24, Ad: 32, home: 27, product: 32, viewCart: 29, Recommendation: 15, Cart: 12 }
      measured: { request.p50: 4.37ms, request.p99: 11.36ms }
