# yaml-language-server: $schema=./scenario.schema.json
#
# HipsterShop on one worker server of 8 vCPUs, on Nightcore, on RPC servers and on OpenFaaS. More
# closed-loop clients take each system from light load to saturation.
#
# OpenFaaS sends every nested call through its gateway and a watchdog by HTTP. That adds latency at any load,
# and CPU time on the worker server.
#
# OpenFaaS's gateway delay was fitted to the latency of a no-op call, and the CPU time of its proxies is assumed
# (docs/models/baselines.md). nightcore-one-server-hipstershop shows how far the models are from the authors' curves.
name: nightcore-against-openfaas
summary: Latency against throughput of HipsterShop on Nightcore, RPC servers and OpenFaaS
system: nightcore
application: apps/hipstershop.yaml
duration: 1500ms
warmup: 500ms
# Nightcore's pools start at their maximum, because they would take many seconds to grow. That leaves managed
# concurrency nothing to adjust, which costs Nightcore up to about 10% of its throughput.
workers: { min: 32 }
cluster: { nodes: 1, coresPerNode: 8, gatewayCores: 8, serviceCores: 8 }
nightcore:
  engineThreads: 1
  connectionsPerThread: 32
  gatewayThreads: 4
  balancing: leastLoad
  engineFirst: on
workload:
  - name: users
    arrival: { closedLoop: { clients: 4 } }
variants:
  - name: Nightcore
    set: { system: nightcore }
  - name: RPC servers
    set: { system: rpc }
  - name: OpenFaaS
    set: { system: openfaas }
sweep:
  path: workload.users.arrival.closedLoop.clients
  label: clients
  values: [4, 8, 16, 32, 64, 128]
expect:
  - request.failed = 0
