# yaml-language-server: $schema=./scenario.schema.json
#
# SocialNetwork under a mix of reads and writes on four worker servers of 4 cores each, with the flags of its
# authors. How often reads find their posts, and where, follows from how much had been written by then. Worker
# pools grow by themselves, as they do in the release.
#
# No measurement of this set-up was used for tuning. The one at 8,000/s is in
# validation-socialnetwork-mixed-4node-8000.
name: published-socialnetwork-mixed-4nodes
summary: SocialNetwork, mixed, on four nodes, with the published set-up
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
variants:
  - name: 8,000/s
    set:
      variables:
        text: 64
        shortPosts: 1
        timelineCached: 1000
        posts: 275
        userFound: 999
        userStale: 1
        userMiss: 366
        homeFound: 980
        homeMiss: 473
  - name: 9,000/s
    set:
      workload.wrk2.arrival.timetable.rate: 9k/s
      variables:
        text: 64
        shortPosts: 1
        timelineCached: 1000
        posts: 309
        userFound: 1000
        userStale: 0
        userMiss: 366
        homeFound: 985
        homeMiss: 471
  - name: 10,000/s
    set:
      workload.wrk2.arrival.timetable.rate: 10k/s
      variables:
        text: 64
        shortPosts: 1
        timelineCached: 1000
        posts: 343
        userFound: 1000
        userStale: 0
        userMiss: 366
        homeFound: 988
        homeMiss: 469
