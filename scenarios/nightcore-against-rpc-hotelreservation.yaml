# yaml-language-server: $schema=./scenario.schema.json
#
# HotelReservation (Go) on one worker server of 8 vCPUs. It runs as functions on Nightcore, and as one gRPC
# server per function in containers. Clients call the front-end functions without a web server.
#
# This command finds the highest load that each sustains with a p99 below 20 ms:
#
#     npx bokisim capacity nightcore-against-rpc-hotelreservation --slo "p99<20ms"
#
# nightcore-one-server-hotelreservation compares both systems with the authors' curves.
name: nightcore-against-rpc-hotelreservation
summary: HotelReservation on Nightcore and on RPC servers in containers, on the same machines
system: nightcore
application: apps/hotelreservation.yaml
duration: 3s
warmup: 6s
cluster: { nodes: 1, coresPerNode: 8, gatewayCores: 8, serviceCores: 8 }
nightcore:
  engineThreads: 1
  connectionsPerThread: 32
  gatewayThreads: 4
  balancing: leastLoad
  engineFirst: on
workload:
  - name: wrk2
    arrival: { poisson: { rate: 4k/s, connections: 200 } }
variants:
  - name: Nightcore
    set: { system: nightcore }
  - name: RPC servers
    set: { system: rpc }
