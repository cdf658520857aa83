# yaml-language-server: $schema=./scenario.schema.json
#
# SocialNetwork when every request is a new post, on four worker servers of 4 cores each. The authors
# published no such run, so the results cannot be compared with a measurement.
#
# The flags are those of their mixed workload on four nodes, with half as many calls per node as on one node
# of 8 cores. A user's document grows with every post, and `posts` is its mean length over a run. Worker pools
# grow by themselves, as they do in the release.
name: published-socialnetwork-write-4nodes
summary: SocialNetwork, writes only, on four nodes; no measurement exists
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
  maxRunningPerNode: 12
  balancing: leastLoad
  rateExponent: 0.7
workload:
  - name: wrk2
    arrival: { timetable: { rate: 2k/s, connections: 96, threads: 4 } }
    mix: write
variants:
  - name: 2,000/s
    set: { variables: { posts: 229 } }
  - name: 2,500/s
    set: { workload.wrk2.arrival.timetable.rate: 2500/s, variables: { posts: 284 } }
  - name: 3,000/s
    set: { workload.wrk2.arrival.timetable.rate: 3k/s, variables: { posts: 341 } }
