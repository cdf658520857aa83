# yaml-language-server: $schema=./scenario.schema.json
#
# MovieReview, a write-only workload, on one worker server of 8 vCPUs. It runs as functions on Nightcore, and
# as one Thrift server per function in containers. `reviews` has its value from the highest load of
# published-moviereview.
#
# This command finds the highest load that each sustains with a p99 below 20 ms:
#
#     npx bokisim capacity nightcore-against-rpc-moviereview --slo "p99<20ms"
#
# The model of RPC servers is not validated (docs/results/studies.md).
name: nightcore-against-rpc-moviereview
summary: MovieReview on Nightcore and on RPC servers in containers, on the same machines
system: nightcore
application: apps/moviereview.yaml
duration: 3s
warmup: 6s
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
  balancing: leastLoad
  engineFirst: on
variables: { reviews: 180 }
workload:
  - name: wrk2
    arrival: { poisson: { rate: 1500/s, connections: 200 } }
variants:
  - name: Nightcore
    set: { system: nightcore }
  - name: RPC servers
    set: { system: rpc }
