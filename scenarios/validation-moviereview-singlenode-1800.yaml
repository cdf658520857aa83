# yaml-language-server: $schema=./scenario.schema.json
#
# A validation point (docs/results/validation.md). No constant or mechanism was tuned on it, and none may be.
# The set-up is that of published-moviereview, at the load of this measurement.
# The worker pool sizes equal those of that scenario's highest load.
#
# The measurement is from the authors' artifact, https://github.com/ut-osa/nightcore-benchmarks.
name: validation-moviereview-singlenode-1800
summary: "Validation point: MovieReview on one node at 1,800 requests/s"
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
replications: 3
variants:
  - name: 1,800/s
    set:
      workload.wrk2.arrival.timetable.rate: 1800/s
      variables: { reviews: 200 }
      pools: { MovieId: 14, Rating: 12, ComposeReview: 24, MovieReview: 9 }
      measured: { request.p50: 7.05ms, request.p99: 9.86ms }
