# yaml-language-server: $schema=./scenario.schema.json
#
# SocialNetwork with a mix of reads and writes on one worker server of 8 cores. It uses the load generator,
# the flags and the released behaviour of the runs by Nightcore's authors. Each variant is one measured load.
#
# The mix has fast reads and slow writes, and the median lies near the boundary between them. The hit rates in
# `variables` (see apps/socialnetwork.yaml) follow from how many posts had been written by the measured part
# of each run. Worker pool sizes (`pools`) come from the logs of those runs.
#
# The `measured` values are calibration points: the model was tuned on them (docs/results/validation.md).
name: published-socialnetwork-mixed
summary: SocialNetwork, mixed, on one node, compared with published latencies
system: nightcore
profile: published
application: apps/socialnetwork.yaml
duration: 6s
warmup: 3s
replications: 1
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
  maxRunningPerNode: 40
  balancing: leastLoad
  rateExponent: 0.7
  engineFirst: on
variables: { text: 64, shortPosts: 1, timelineCached: 1000 }
workload:
  - name: wrk2
    arrival: { timetable: { rate: 4k/s, connections: 64, threads: 4 } }
    mix: mixed
variants:
  - name: 4,000/s
    set:
      variables:
        text: 64
        shortPosts: 1
        timelineCached: 1000
        posts: 137
        userFound: 923
        userStale: 77
        userMiss: 383
        homeFound: 918
        homeMiss: 499
      pools: { SocialGraph: 10, ComposePost: 20, PostStorage: 5, UserTimeline: 6, User: 20, Text: 15 }
      measured: { request.p50: 2.65ms, request.p99: 7.72ms }
  - name: 4,500/s
    set:
      workload.wrk2.arrival.timetable.rate: 4500/s
      variables:
        text: 64
        shortPosts: 1
        timelineCached: 1000
        posts: 154
        userFound: 947
        userStale: 53
        userMiss: 378
        homeFound: 933
        homeMiss: 492
      pools: { SocialGraph: 10, ComposePost: 20, PostStorage: 5, UserTimeline: 11, User: 20, Text: 20 }
      measured: { request.p50: 2.58ms, request.p99: 7.87ms }
  - name: 5,000/s
    set:
      workload.wrk2.arrival.timetable.rate: 5k/s
      variables:
        text: 64
        shortPosts: 1
        timelineCached: 1000
        posts: 172
        userFound: 964
        userStale: 36
        userMiss: 375
        homeFound: 945
        homeMiss: 487
      pools:
        SocialGraph: 8
        ComposePost: 20
        PostStorage: 5
        UserTimeline: 15
        UrlShorten: 5
        User: 20
        Text: 18
        UserMention: 5
        HomeTimeline: 5
      measured: { request.p50: 3.14ms, request.p99: 9.79ms }
  - name: 5,500/s
    set:
      workload.wrk2.arrival.timetable.rate: 5500/s
      variables:
        text: 64
        shortPosts: 1
        timelineCached: 1000
        posts: 189
        userFound: 977
        userStale: 24
        userMiss: 372
        homeFound: 954
        homeMiss: 483
      pools:
        SocialGraph: 13
        ComposePost: 20
        PostStorage: 5
        UserTimeline: 20
        UrlShorten: 5
        User: 20
        Media: 5
        Text: 20
        UniqueId: 5
        UserMention: 5
        HomeTimeline: 5
      measured: { request.p50: 2.92ms, request.p99: 10.69ms }
