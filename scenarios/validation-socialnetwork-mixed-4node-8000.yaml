# yaml-language-server: $schema=./scenario.schema.json
#
# A validation point (docs/results/validation.md). No constant or mechanism was tuned on it, and none may be.
# The set-up is that of published-socialnetwork-mixed-4nodes, at the load of this measurement.
# Unlike that scenario it does not set `shortPosts`, so its posts have more mentions, links and media.
#
# The measurement is from the authors' artifact, https://github.com/ut-osa/nightcore-benchmarks.
name: validation-socialnetwork-mixed-4node-8000
summary: "Validation point: SocialNetwork (mixed) on four nodes at 8,000 requests/s"
system: nightcore
profile: published
application: apps/socialnetwork.yaml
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
    arrival: { timetable: { rate: 8k/s, connections: 96, threads: 4 } }
    mix: mixed
replications: 3
variants:
  - name: 8,000/s
    set:
      variables:
        text: 64
        timelineCached: 1000
        posts: 275
        userFound: 999
        userStale: 1
        userMiss: 366
        homeFound: 980
        homeMiss: 473
      workload.wrk2.arrival.timetable.rate: 8000/s
      measured: { request.p50: 2.43ms, request.p99: 6.84ms }
