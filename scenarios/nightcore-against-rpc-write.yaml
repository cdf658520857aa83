# yaml-language-server: $schema=./scenario.schema.json
#
# SocialNetwork when every request writes a post, on one worker server of 8 vCPUs. It runs as functions on
# Nightcore, and as one Thrift server per function in containers.
#
# This command finds the highest load that each sustains with a p99 below 20 ms:
#
#     npx bokisim capacity nightcore-against-rpc-write --slo "p99<20ms"
#
# nightcore-one-server-write compares both systems with the authors' curves.
name: nightcore-against-rpc-write
summary: SocialNetwork (writes only) on Nightcore and on RPC servers in containers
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
variables: { posts: 205 }
workload:
  - name: wrk2
    arrival: { poisson: { rate: 2k/s, connections: 200 } }
    mix: write
variants:
  - name: Nightcore
    set: { system: nightcore }
  - name: RPC servers
    set: { system: rpc }
