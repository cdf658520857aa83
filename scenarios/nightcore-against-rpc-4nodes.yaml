# yaml-language-server: $schema=./scenario.schema.json
#
# HipsterShop on four worker servers of 4 vCPUs each. It runs as functions on Nightcore, and as gRPC
# servers with one replica of each function on every worker server. The machines are those of
# published-hipstershop-4nodes.
#
# Nightcore keeps a request's nested calls on one server. RPC servers send each call over TCP to the next
# replica, wherever it runs. More closed-loop clients take each system from light load to saturation, where
# the worker servers' cores are the bottleneck.
#
# The model of RPC servers is not validated, and we have no published figure for this set-up
# (docs/models/baselines.md).
name: nightcore-against-rpc-4nodes
summary: Latency against throughput of HipsterShop on Nightcore and RPC servers, on four nodes
system: nightcore
application: apps/hipstershop.yaml
duration: 1s
warmup: 500ms
# Nightcore's pools start at their maximum, because they would take many seconds to grow. That leaves managed
# concurrency nothing to adjust, which costs Nightcore up to about 10% of its throughput.
workers: { min: 32 }
cluster: { nodes: 4, coresPerNode: 4, gatewayCores: 16, serviceCores: 16 }
nightcore:
  engineThreads: 1
  connectionsPerThread: 32
  gatewayThreads: 8
  balancing: leastLoad
workload:
  - name: users
    arrival: { closedLoop: { clients: 8 } }
variants:
  - name: Nightcore
    set: { system: nightcore }
  - name: RPC servers
    # At saturation their latency fluctuates slowly, and needs longer to average out.
    set: { system: rpc, duration: 3s }
sweep:
  path: workload.users.arrival.closedLoop.clients
  label: clients
  values: [8, 16, 32, 64, 128, 256]
expect:
  - request.failed = 0
