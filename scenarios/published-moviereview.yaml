# yaml-language-server: $schema=./scenario.schema.json
#
# MovieReview on one worker server of 8 cores, as Nightcore's authors ran it.
#
# The documents of 1,000 users and 995 movies grow with every review, and `reviews` is their mean length
# during the measured part of each run. Worker pool sizes (`pools`) come from the logs of those runs.
#
# The `measured` values are calibration points: the model was tuned on them (docs/results/validation.md).
name: published-moviereview
summary: MovieReview on one node, compared with published latencies
system: nightcore
profile: published
application: apps/moviereview.yaml
duration: 6s
warmup: 3s
cluster:
  nodes: 1
  coresPerNode: 8
  gatewayCores: 8
  serviceCores: 8
  webServers: 4
  gatewayConnections: 192
nightcore:
  engineThreads: 2
  connectionsPerThread: 16
  gatewayThreads: 2
  maxRunningPerNode: 40
  balancing: leastLoad
  rateExponent: 0.7
  engineFirst: on
workload:
  - name: wrk2
    arrival: { timetable: { rate: 1k/s, connections: 48, threads: 4 } }
variants:
  - name: 1,000/s
    set:
      variables: { reviews: 115 }
      pools: { MovieId: 9, Rating: 9, ComposeReview: 24 }
      measured: { request.p50: 5.45ms, request.p99: 7.24ms }
  - name: 1,400/s
    set:
      workload.wrk2.arrival.timetable.rate: 1400/s
      variables: { reviews: 160 }
      pools: { MovieId: 10, Rating: 9, ComposeReview: 24 }
      measured: { request.p50: 6.12ms, request.p99: 7.80ms }
  - name: 1,600/s
    set:
      workload.wrk2.arrival.timetable.rate: 1600/s
      variables: { reviews: 180 }
      pools: { MovieId: 14, Rating: 12, ComposeReview: 24, MovieReview: 9 }
      measured: { request.p50: 6.48ms, request.p99: 8.37ms }
