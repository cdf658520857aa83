# yaml-language-server: $schema=./scenario.schema.json
#
# HotelReservation on one worker server of 8 cores, as Nightcore's authors ran it. The p99 comes from long
# sequences of cache reads, in a Go process whose workers share a few threads.
#
# Worker pool sizes (`pools`) come from the logs of the measured runs. There is no log for 6,000/s, so we
# assume that its pools were at their maximum, as nearly all were at 5,000/s.
#
# The `measured` values are calibration points: the model was tuned on them (docs/results/validation.md).
name: published-hotelreservation
summary: HotelReservation on one node, compared with published latencies
system: nightcore
profile: published
application: apps/hotelreservation.yaml
duration: 6s
warmup: 3s
cluster: { nodes: 1, coresPerNode: 8, gatewayCores: 8, serviceCores: 8 }
nightcore:
  engineThreads: 1
  connectionsPerThread: 32
  gatewayThreads: 4
  maxRunningPerNode: 48
  balancing: leastLoad
  rateExponent: 0.8
  engineFirst: on
workload:
  - name: wrk2
    arrival: { timetable: { rate: 3k/s, connections: 64, threads: 4 } }
variants:
  - name: 3,000/s
    set:
      workload.wrk2.arrival.timetable.rate: 3k/s
      pools:
        hotels: 10
        recommendations: 10
        geo: 8
        profile: 8
        rate: 8
        recommendation: 9
        Reservation: 9
        search: 10
      measured: { request.p50: 2.21ms, request.p99: 9.12ms }
  - name: 4,000/s
    set:
      workload.wrk2.arrival.timetable.rate: 4k/s
      pools:
        hotels: 32
        recommendations: 32
        geo: 20
        profile: 32
        rate: 21
        recommendation: 32
        Reservation: 31
        search: 32
      measured: { request.p50: 2.52ms, request.p99: 11.24ms }
  - name: 5,000/s
    set:
      workload.wrk2.arrival.timetable.rate: 5k/s
      pools:
        hotels: 32
        recommendations: 32
        geo: 32
        profile: 32
        rate: 30
        recommendation: 32
        Reservation: 30
        search: 32
      measured: { request.p50: 3.20ms, request.p99: 13.76ms }
  - name: 6,000/s
    set:
      workload.wrk2.arrival.timetable.rate: 6k/s
      pools:
        hotels: 32
        recommendations: 32
        geo: 32
        profile: 32
        rate: 32
        recommendation: 32
        Reservation: 32
        search: 32
      measured: { request.p50: 4.04ms, request.p99: 19.76ms }
