# yaml-language-server: $schema=./scenario.schema.json
#
# A validation point (docs/results/validation.md). No constant or mechanism was tuned on it, and none may be.
# The set-up is that of published-socialnetwork-write, at the load of this measurement.
# The worker pool sizes equal those of that scenario's highest load.
#
# The measurement is from the authors' artifact, https://github.com/ut-osa/nightcore-benchmarks.
name: validation-socialnetwork-write-singlenode-2000
summary: "Validation point: SocialNetwork (writes) on one node at 2,000 requests/s"
system: nightcore
profile: published
application: apps/socialnetwork.yaml
duration: 6s
warmup: 3s
cluster:
  nodes: 1
  coresPerNode: 8
  gatewayCores: 8
  serviceCores: 8
  webServers: 4
  gatewayConnections: 96
nightcore:
  engineThreads: 2
  connectionsPerThread: 16
  gatewayThreads: 4
  maxRunningPerNode: 24
  balancing: leastLoad
  rateExponent: 0.7
  engineFirst: on
workload:
  - name: wrk2
    arrival: { timetable: { rate: 1k/s, connections: 48, threads: 4 } }
    mix: write
replications: 3
variants:
  - name: 2,000/s
    set:
      workload.wrk2.arrival.timetable.rate: 2000/s
      variables: { posts: 229 }
      pools:
        SocialGraph: 9
        ComposePost: 20
        UserTimeline: 5
        UrlShorten: 5
        User: 20
        Text: 16
        UserMention: 5
      measured: { request.p50: 6.69ms, request.p99: 10.02ms }
