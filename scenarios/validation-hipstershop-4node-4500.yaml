# yaml-language-server: $schema=./scenario.schema.json
#
# A validation point (docs/results/validation.md). No constant or mechanism was tuned on it, and none may be.
# The set-up is that of published-hipstershop-4nodes, at the load of this measurement.
#
# The measurement is from the authors' artifact, https://github.com/ut-osa/nightcore-benchmarks.
name: validation-hipstershop-4node-4500
summary: "Validation point: HipsterShop on four nodes at 4,500 requests/s"
system: nightcore
profile: published
application: apps/hipstershop.yaml
duration: 6s
warmup: 3s
workers: { min: 8, max: 24 }
cluster: { nodes: 4, coresPerNode: 4, gatewayCores: 16, serviceCores: 16 }
nightcore:
  engineThreads: 1
  connectionsPerThread: 32
  gatewayThreads: 8
  maxRunningPerNode: 24
  balancing: leastLoad
  rateExponent: 0.8
workload:
  - name: wrk2
    arrival: { timetable: { rate: 4500/s, connections: 96, threads: 4 } }
replications: 3
variants:
  - name: 4,500/s
    set:
      workload.wrk2.arrival.timetable.rate: 4500/s
      measured: { request.p50: 4.12ms, request.p99: 10.19ms }
