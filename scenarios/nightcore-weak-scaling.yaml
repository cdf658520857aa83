# yaml-language-server: $schema=./scenario.schema.json
#
# Latency when N worker servers get N times the load of one, as on slide 64 of the Nightcore talk. All variants take
# several CPU minutes.
#
# The slide gives neither loads nor machines. Our guesses: the machines, settings and mixes of the artifact's runs on four
# servers (the scenarios published-*-4nodes), and for each server a quarter of their highest load and connections.
name: nightcore-weak-scaling
summary: Latency of four applications on 1 to 8 servers at a fixed load per server, beside the Nightcore talk
system: nightcore
profile: published
application: apps/hipstershop.yaml
duration: 2s
warmup: 3s
cluster: { nodes: 1, coresPerNode: 4, gatewayCores: 16, serviceCores: 16 }
nightcore:
  engineThreads: 1
  connectionsPerThread: 32
  gatewayThreads: 8
  maxRunningPerNode: 24
  balancing: leastLoad
  rateExponent: 0.8
measuredFile: ../data/talks/nightcore-weak-scaling.csv
workload:
  - name: wrk2
    arrival: { timetable: { rate: 1k/s, connections: 24, threads: 4 } }
variants:
  - name: SocialNetwork, 1 server
    set: &socialnetwork
      application: apps/socialnetwork.yaml
      workload.wrk2.mix: mixed
      variables:
        text: 64
        shortPosts: 1
        timelineCached: 1000
        posts: 343
        userFound: 1000
        userStale: 0
        userMiss: 366
        homeFound: 988
        homeMiss: 469
      cluster.webServers: 8
      cluster.gatewayConnections: 192
      nightcore.maxRunningPerNode: 20
      nightcore.rateExponent: 0.7
      workers: { min: 4, max: 12 }
      cluster.nodes: 1
      workload.wrk2.arrival.timetable: { rate: 2500/s, connections: 24, threads: 4 }
  - name: SocialNetwork, 2 servers
    set:
      <<: *socialnetwork
      cluster.nodes: 2
      workload.wrk2.arrival.timetable: { rate: 5000/s, connections: 48, threads: 4 }
  - name: SocialNetwork, 4 servers
    set:
      <<: *socialnetwork
      cluster.nodes: 4
      workload.wrk2.arrival.timetable: { rate: 10000/s, connections: 96, threads: 4 }
  - name: SocialNetwork, 8 servers
    set:
      <<: *socialnetwork
      cluster.nodes: 8
      workload.wrk2.arrival.timetable: { rate: 20000/s, connections: 192, threads: 4 }
  - name: MovieReview, 1 server
    set: &moviereview
      application: apps/moviereview.yaml
      variables: { reviews: 385 }
      cluster.webServers: 8
      cluster.gatewayConnections: 192
      nightcore.maxRunningPerNode: 20
      nightcore.rateExponent: 0.7
      workers: { min: 4, max: 12 }
      pools: { MovieId: 9, Rating: 8, User: 5, ComposeReview: 12, UserReview: 5, MovieReview: 5 }
      cluster.nodes: 1
      workload.wrk2.arrival.timetable: { rate: 875/s, connections: 24, threads: 4 }
  - name: MovieReview, 2 servers
    set:
      <<: *moviereview
      cluster.nodes: 2
      workload.wrk2.arrival.timetable: { rate: 1750/s, connections: 48, threads: 4 }
  - name: MovieReview, 4 servers
    set:
      <<: *moviereview
      cluster.nodes: 4
      workload.wrk2.arrival.timetable: { rate: 3500/s, connections: 96, threads: 4 }
  - name: MovieReview, 8 servers
    set:
      <<: *moviereview
      cluster.nodes: 8
      workload.wrk2.arrival.timetable: { rate: 7000/s, connections: 192, threads: 4 }
  - name: HotelReservation, 1 server
    set: &hotelreservation
      application: apps/hotelreservation.yaml
      workers: { min: 8, max: 20 }
      pools:
        {
          hotels: 16,
          recommendations: 10,
          geo: 10,
          profile: 9,
          rate: 9,
          recommendation: 9,
          Reservation: 13,
          search: 11,
        }
      cluster.nodes: 1
      workload.wrk2.arrival.timetable: { rate: 2500/s, connections: 24, threads: 4 }
  - name: HotelReservation, 2 servers
    set:
      <<: *hotelreservation
      cluster.nodes: 2
      workload.wrk2.arrival.timetable: { rate: 5000/s, connections: 48, threads: 4 }
  - name: HotelReservation, 4 servers
    set:
      <<: *hotelreservation
      cluster.nodes: 4
      workload.wrk2.arrival.timetable: { rate: 10000/s, connections: 96, threads: 4 }
  - name: HotelReservation, 8 servers
    set:
      <<: *hotelreservation
      cluster.nodes: 8
      workload.wrk2.arrival.timetable: { rate: 20000/s, connections: 192, threads: 4 }
  - name: HipsterShop, 1 server
    set: &hipstershop
      application: apps/hipstershop.yaml
      workers: { min: 8, max: 24 }
      cluster.nodes: 1
      workload.wrk2.arrival.timetable: { rate: 1375/s, connections: 24, threads: 4 }
  - name: HipsterShop, 2 servers
    set:
      <<: *hipstershop
      cluster.nodes: 2
      workload.wrk2.arrival.timetable: { rate: 2750/s, connections: 48, threads: 4 }
  - name: HipsterShop, 4 servers
    set:
      <<: *hipstershop
      cluster.nodes: 4
      workload.wrk2.arrival.timetable: { rate: 5500/s, connections: 96, threads: 4 }
  - name: HipsterShop, 8 servers
    set:
      <<: *hipstershop
      cluster.nodes: 8
      workload.wrk2.arrival.timetable: { rate: 11000/s, connections: 192, threads: 4 }
