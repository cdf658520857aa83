# yaml-language-server: $schema=./scenario.schema.json
#
# HotelReservation on four worker servers of 4 cores each, as Nightcore's authors ran it. The p99 comes from
# long sequences of cache reads, in a Go process whose workers share a few threads.
#
# Worker pool sizes (`pools`) come from the logs of the measured runs, averaged over the nodes.
#
# The `measured` values are calibration points: the model was tuned on them (docs/results/validation.md).
name: published-hotelreservation-4nodes
summary: HotelReservation on four nodes, compared with published latencies
system: nightcore
profile: published
application: apps/hotelreservation.yaml
duration: 6s
warmup: 3s
workers: { min: 8, max: 20 }
cluster: { nodes: 4, coresPerNode: 4, gatewayCores: 16, serviceCores: 16 }
nightcore:
  engineThreads: 1
  connectionsPerThread: 32
  gatewayThreads: 8
  maxRunningPerNode: 24
  balancing: leastLoad
  rateExponent: 0.8
workload:
  - name: wrk2
    arrival: { timetable: { rate: 8k/s, connections: 96, threads: 4 } }
variants:
  - name: 8,000/s
    set:
      workload.wrk2.arrival.timetable.rate: 8k/s
      pools:
        hotels: 20
        recommendations: 11
        geo: 12
        profile: 10
        rate: 9
        recommendation: 8
        Reservation: 18
        search: 18
      measured: { request.p50: 2.49ms, request.p99: 10.97ms }
  - name: 10,000/s
    set:
      workload.wrk2.arrival.timetable.rate: 10k/s
      pools:
        hotels: 16
        recommendations: 10
        geo: 10
        profile: 9
        rate: 9
        recommendation: 9
        Reservation: 13
        search: 11
      measured: { request.p50: 3.02ms, request.p99: 14.22ms }
