# yaml-language-server: $schema=./scenario.schema.json
#
# HipsterShop on four worker servers of 4 cores each, with the flags of its authors. Worker pools grow by
# themselves, as they do in the release.
#
# 5,000/s is a calibration point. The measurement at 4,500/s was withheld from tuning, and is in
# validation-hipstershop-4node-4500.
name: published-hipstershop-4nodes
summary: HipsterShop on four nodes, compared with one published latency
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
variants:
  - name: 4,500/s
  - name: 5,000/s
    set:
      workload.wrk2.arrival.timetable.rate: 5k/s
      measured: { request.p50: 4.82ms, request.p99: 12.15ms }
  - name: 5,500/s
    set: { workload.wrk2.arrival.timetable.rate: 5500/s }
