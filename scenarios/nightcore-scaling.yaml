# yaml-language-server: $schema=./scenario.schema.json
#
# Does Nightcore's throughput grow with the number of worker servers?
#
# Each worker server has 4 vCPUs, as in the published runs on four servers, and 32 closed-loop clients keep
# its cores saturated. Nested calls stay on their server, so the servers share only the gateway and the stores.
#
# The gateway and the stores have 16 cores per host, but a memcached always has four threads and a Redis one.
# With eight servers, the busiest store is 70 to 80% utilised. It becomes the bottleneck with more or larger
# servers, such as eight of 8 vCPUs.
#
# The latencies are those of a saturated system, and are outside the validated range. nightcore-weak-scaling has the
# authors' experiment.
name: nightcore-scaling
summary: Peak throughput of two applications on 1, 2, 4 and 8 Nightcore worker servers
system: nightcore
application: apps/hotelreservation.yaml
duration: 500ms
warmup: 300ms
# Larger initial pools shorten the warm-up.
workers: { min: 16 }
cluster: { nodes: 1, coresPerNode: 4, gatewayCores: 16, serviceCores: 16 }
nightcore:
  engineThreads: 1
  connectionsPerThread: 32
  gatewayThreads: 8
  balancing: leastLoad
workload:
  - name: users
    arrival: { closedLoop: { clients: 32 } }
variants:
  - name: HotelReservation, 1 node
    set:
      application: apps/hotelreservation.yaml
      cluster.nodes: 1
      workload.users.arrival.closedLoop.clients: 32
  - name: HotelReservation, 2 nodes
    set:
      application: apps/hotelreservation.yaml
      cluster.nodes: 2
      workload.users.arrival.closedLoop.clients: 64
  - name: HotelReservation, 4 nodes
    set:
      application: apps/hotelreservation.yaml
      cluster.nodes: 4
      workload.users.arrival.closedLoop.clients: 128
  - name: HotelReservation, 8 nodes
    set:
      application: apps/hotelreservation.yaml
      cluster.nodes: 8
      workload.users.arrival.closedLoop.clients: 256
  - name: HipsterShop, 1 node
    set:
      application: apps/hipstershop.yaml
      cluster.nodes: 1
      workload.users.arrival.closedLoop.clients: 32
  - name: HipsterShop, 2 nodes
    set:
      application: apps/hipstershop.yaml
      cluster.nodes: 2
      workload.users.arrival.closedLoop.clients: 64
  - name: HipsterShop, 4 nodes
    set:
      application: apps/hipstershop.yaml
      cluster.nodes: 4
      workload.users.arrival.closedLoop.clients: 128
  - name: HipsterShop, 8 nodes
    set:
      application: apps/hipstershop.yaml
      cluster.nodes: 8
      workload.users.arrival.closedLoop.clients: 256
expect:
  - request.failed = 0
