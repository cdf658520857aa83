# yaml-language-server: $schema=./scenario.schema.json
#
# Where the CPU time of a worker server goes. SocialNetwork's writes run at the same load on Nightcore, as one
# Thrift server per function, and on OpenFaaS. The application code costs about the same on each, so the
# difference is the cost of the calls between functions.
#
#     npx bokisim run nightcore-cpu-time --details
#
# The split follows from the model's cost constants, and is not validated (docs/reference/results.md).
name: nightcore-cpu-time
summary: CPU time by kind of work for SocialNetwork on Nightcore, RPC servers and OpenFaaS
system: nightcore
application: apps/socialnetwork.yaml
duration: 2s
warmup: 2s
replications: 3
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
    arrival: { poisson: { rate: 500/s, connections: 200 } }
    mix: write
variants:
  - name: Nightcore
    set: { system: nightcore }
  - name: RPC servers
    set: { system: rpc }
  - name: OpenFaaS
    set: { system: openfaas }
