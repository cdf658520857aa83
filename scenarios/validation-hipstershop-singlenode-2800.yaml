# yaml-language-server: $schema=./scenario.schema.json
#
# A validation point (docs/results/validation.md). No constant or mechanism was tuned on it, and none may be.
# The set-up is that of published-hipstershop, at the load of this measurement.
# The worker pool sizes equal those of that scenario's highest load.
#
# The measurement is from the authors' artifact, https://github.com/ut-osa/nightcore-benchmarks.
name: validation-hipstershop-singlenode-2800
summary: "Validation point: HipsterShop on one node at 2,800 requests/s"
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
replications: 3
variants:
  - name: 2,800/s
    set:
      workload.wrk2.arrival.timetable.rate: 2800/s
      pools: { ProductCatalog: 24, Ad: 32, home: 27, product: 32, viewCart: 29, Recommendation: 15, Cart: 12 }
      measured: { request.p50: 5.34ms, request.p99: 15.97ms }
