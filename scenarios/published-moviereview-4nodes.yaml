# yaml-language-server: $schema=./scenario.schema.json
#
# MovieReview on four worker servers of 4 cores each, as Nightcore's authors ran it. Worker pool sizes
# (`pools`) come from the logs of the measured runs, averaged over the nodes.
#
# The `measured` values are calibration points: the model was tuned on them (docs/results/validation.md).
name: published-moviereview-4nodes
summary: MovieReview on four nodes, compared with published latencies
system: nightcore
profile: published
application: apps/moviereview.yaml
duration: 6s
warmup: 3s
workers: { min: 4, max: 12 }
cluster:
  nodes: 4
  coresPerNode: 4
  gatewayCores: 16
  serviceCores: 16
  webServers: 8
  gatewayConnections: 192
nightcore:
  engineThreads: 1
  connectionsPerThread: 32
  gatewayThreads: 8
  maxRunningPerNode: 20
  balancing: leastLoad
  rateExponent: 0.7
workload:
  - name: wrk2
    arrival: { timetable: { rate: 3k/s, connections: 96, threads: 4 } }
variants:
  - name: 3,000/s
    set:
      variables: { reviews: 330 }
      pools: { MovieId: 5, Rating: 6, User: 5, ComposeReview: 12 }
      measured: { request.p50: 6.25ms, request.p99: 9.50ms }
  - name: 3,200/s
    set:
      workload.wrk2.arrival.timetable.rate: 3200/s
      variables: { reviews: 350 }
      pools: { MovieId: 10, Rating: 8, User: 7, Text: 4, ComposeReview: 12, UserReview: 5, MovieReview: 5 }
      measured: { request.p50: 6.98ms, request.p99: 9.77ms }
  - name: 3,500/s
    set:
      workload.wrk2.arrival.timetable.rate: 3500/s
      variables: { reviews: 385 }
      pools: { MovieId: 9, Rating: 8, User: 5, ComposeReview: 12, UserReview: 5, MovieReview: 5 }
      measured: { request.p50: 7.20ms, request.p99: 10.99ms }
