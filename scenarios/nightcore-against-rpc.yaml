# yaml-language-server: $schema=./scenario.schema.json
#
# SocialNetwork when most requests read, on one worker server of 8 vCPUs. It runs as functions on Nightcore,
# and as one Thrift server per function in containers, with the same web servers, stores and clients.
#
# `bokisim capacity nightcore-against-rpc --slo "p99<20ms"` finds the highest load that each sustains with a
# p99 of 20 ms. The model of RPC servers is not validated, and we have no published figure for this set-up
# (docs/results/studies.md).
name: nightcore-against-rpc
summary: SocialNetwork on Nightcore and on RPC servers in containers, on the same machines
system: nightcore
application: apps/socialnetwork.yaml
duration: 3s
warmup: 6s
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
  balancing: leastLoad
  engineFirst: on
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
workload:
  - name: wrk2
    arrival: { poisson: { rate: 3k/s, connections: 200 } }
    mix: mixed
variants:
  - name: Nightcore
    set: { system: nightcore }
  - name: RPC servers
    set: { system: rpc }
