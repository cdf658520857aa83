# yaml-language-server: $schema=./scenario.schema.json
#
# Which fraction of an application's function calls is internal?
#
# An internal call is made by another function, and Nightcore's fast path keeps it on the worker server. An
# external call enters through the gateway. It comes from a client, a web server or a queue's consumer, so one
# request can cause several.
#
# The fraction follows from the call graph and the request mix, and does not depend on the load. The call
# graphs were read from the published ports of the applications, so this checks our transcription of them and
# not the model of the runtime. The measured fractions are from slide 18 of the Nightcore talk.
name: nightcore-internal-calls
summary: The fraction of function calls that are internal, in five workloads
system: nightcore
application: apps/hipstershop.yaml
duration: 3s
warmup: 500ms
cluster: { nodes: 1, coresPerNode: 8, webServers: 4, gatewayConnections: 96 }
nightcore: { engineThreads: 2, gatewayThreads: 4, engineFirst: on }
workers: { min: 8 }
measuredFile: ../data/talks/nightcore-internal-calls.csv
workload:
  - name: users
    arrival: { poisson: { rate: 1k/s } }
variants:
  - name: SocialNetwork (write)
    set: { application: apps/socialnetwork.yaml, workload.users.mix: write }
  - name: SocialNetwork (mixed)
    set:
      application: apps/socialnetwork.yaml
      workload.users.mix: mixed
      # As in nightcore-against-rpc.
      variables:
        text: 64
        shortPosts: 1
        timelineCached: 1000
        posts: 137
        userFound: 923
        userStale: 77
        userMiss: 383
        homeFound: 918
        homeMiss: 499
  - name: MovieReview
    set: { application: apps/moviereview.yaml }
  - name: HotelReservation
    set: { application: apps/hotelreservation.yaml }
  - name: HipsterShop
    set: { application: apps/hipstershop.yaml }
expect:
  - request.failed = 0
