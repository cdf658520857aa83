# yaml-language-server: $schema=./scenario.schema.json
#
# SocialNetwork when every request writes a post, on one worker server of 8 cores, as Nightcore's authors ran
# it.
#
# A user's document grows with every post, and `posts` is its mean length during the measured part of each
# run. Worker pool sizes (`pools`) come from the logs of those runs, because the released pools stop growing
# at a size that depends on timing (see frozen-pool).
#
# The `measured` values are calibration points: the model was tuned on them (docs/results/validation.md).
name: published-socialnetwork-write
summary: SocialNetwork, writes only, on one node, compared with published latencies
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
variants:
  - name: 1,000/s
    set:
      variables: { posts: 115 }
      pools: { SocialGraph: 9, ComposePost: 13, UserTimeline: 5, User: 20, Text: 20 }
      measured: { request.p50: 4.86ms, request.p99: 6.58ms }
  - name: 1,500/s
    set:
      workload.wrk2.arrival.timetable.rate: 1500/s
      variables: { posts: 170 }
      pools: { SocialGraph: 9, ComposePost: 16, UserTimeline: 5, User: 19, Text: 13, UserMention: 5 }
      measured: { request.p50: 5.22ms, request.p99: 7.12ms }
  - name: 1,800/s
    set:
      workload.wrk2.arrival.timetable.rate: 1800/s
      variables: { posts: 205 }
      pools:
        SocialGraph: 9
        ComposePost: 20
        UserTimeline: 5
        UrlShorten: 5
        User: 20
        Text: 16
        UserMention: 5
      measured: { request.p50: 5.83ms, request.p99: 8.68ms }
