# yaml-language-server: $schema=./scenario.schema.json
#
# Nightcore, RPC servers and OpenFaaS on eight worker servers, as on slide 65 of the Nightcore talk. That slide is the
# source of the abstract's claims. All variants take several CPU minutes.
#
# The slide has only ratios between the systems, so this scenario has no `measured` values. The gallery computes the
# ratios (docs/results/reproducing.md). Our guesses: the machines, settings and mixes of the artifact's runs on four servers,
# and closed-loop clients. Nightcore's pools start at their maximum, because they would take many seconds to grow.
name: nightcore-eight-servers
summary: Latency against throughput of four applications on eight servers, on three systems
system: nightcore
application: apps/hipstershop.yaml
duration: 500ms
warmup: 500ms
cluster: { nodes: 8, coresPerNode: 4, gatewayCores: 16, serviceCores: 16 }
nightcore:
  engineThreads: 1
  connectionsPerThread: 32
  gatewayThreads: 8
  maxRunningPerNode: 24
  balancing: leastLoad
  rateExponent: 0.8
workload:
  - name: users
    arrival: { closedLoop: { clients: 24 } }
variants:
  - name: SocialNetwork on Nightcore
    set:
      <<: &socialnetwork
        application: apps/socialnetwork.yaml
        workload.users.mix: mixed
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
      workers: { min: 12, max: 12 }
  - { name: SocialNetwork on RPC servers, set: { <<: *socialnetwork, system: rpc } }
  - { name: SocialNetwork on OpenFaaS, set: { <<: *socialnetwork, system: openfaas } }
  - name: MovieReview on Nightcore
    set:
      <<: &moviereview
        application: apps/moviereview.yaml
        variables: { reviews: 385 }
        cluster.webServers: 8
        cluster.gatewayConnections: 192
        nightcore.maxRunningPerNode: 20
        nightcore.rateExponent: 0.7
      workers: { min: 12, max: 12 }
  - { name: MovieReview on RPC servers, set: { <<: *moviereview, system: rpc } }
  - { name: MovieReview on OpenFaaS, set: { <<: *moviereview, system: openfaas } }
  - name: HotelReservation on Nightcore
    set:
      <<: &hotelreservation
        application: apps/hotelreservation.yaml
      workers: { min: 20, max: 20 }
  - { name: HotelReservation on RPC servers, set: { <<: *hotelreservation, system: rpc } }
  - { name: HotelReservation on OpenFaaS, set: { <<: *hotelreservation, system: openfaas } }
  - name: HipsterShop on Nightcore
    set:
      <<: &hipstershop
        application: apps/hipstershop.yaml
      workers: { min: 24, max: 24 }
  - { name: HipsterShop on RPC servers, set: { <<: *hipstershop, system: rpc } }
  - { name: HipsterShop on OpenFaaS, set: { <<: *hipstershop, system: openfaas } }
sweep:
  path: workload.users.arrival.closedLoop.clients
  label: clients
  values: [24, 48, 96, 192]
