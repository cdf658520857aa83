# yaml-language-server: $schema=../application.schema.json
# DeathStarBench's HotelReservation, as Nightcore's authors ported it. All 11 functions are in Go. Clients
# call the four front-end functions directly, and all nested calls are sequential.
#
# About half of the searches find no hotel within 10 km, and most of the others find five. The availability
# check reads two counters per hotel and night in sequence, which determines the p99 latency.
#
# Sizes and amounts of work were read from the published port. The front end receives and returns JSON, with
# about 170 bytes per hotel. The amounts of `json` and `encode` are bytes, `compute` is in microseconds, and a
# list such as `[rated, nights]` is a product. A variable that has not been sampled is 0.
name: hotelreservation
summary: Searches, recommendations and reservations of hotels; 11 Go functions
stores:
  memcached-rate: { kind: memcached, machine: cache }
  memcached-profile: { kind: memcached, machine: cache }
  memcached-reserve: { kind: memcached, machine: cache }
  mongodb: { kind: mongodb, machine: database }
functions:
  hotels: &pool
    language: go
    minWorkers: 8
    maxWorkers: 32
    methods:
      Call:
        output: [180, rated]
        steps:
          - work: { handler: 1, json: 80 }
          # `hits` counts the hotels within 10 km, and `rated` those that have a rate. `squares` counts the
          # 500 m grid squares that the search examines. `otherwise` is a search that finds no hotel.
          - branch:
              share: 51.7%
              steps:
                - sample:
                    hits: { weighted: { 1: 0.6%, 2: 0.6%, 3: 0.6%, 4: 0.6%, 5: 97.6% } }
                    rated: { weighted: { 0: 0.4%, 1: 33.8%, 2: 65.8% } }
                    squares: { weighted: { 100: 25%, 370: 25%, 680: 25%, 1110: 25% } }
              otherwise:
                - sample:
                    squares: { weighted: { 1500: 25%, 2300: 25%, 3400: 25%, 5100: 25% } }
          - sample:
              # The length of the stay.
              nights:
                weighted:
                  1: 22.122%
                  2: 15.455%
                  3: 12.122%
                  4: 9.899%
                  5: 8.233%
                  6: 6.899%
                  7: 5.788%
                  8: 4.836%
                  9: 4.002%
                  10: 3.262%
                  11: 2.595%
                  12: 1.989%
                  13: 1.433%
                  14: 0.921%
                  15: 0.444%
          - call: search.Nearby
          - call: Reservation.CheckAvailability
          - call: profile.GetProfiles
          - work: { json: 42 }
          - work: { json: [167, rated] }
  recommendations:
    <<: *pool
    methods:
      Call:
        output: [180, rated]
        steps:
          - work: { handler: 1, json: 60 }
          # A third of the requests each ask for the nearest hotel, the five best rated, and the cheapest.
          # `rated` is the number of hotels returned.
          - branch:
              share: 33%
              steps:
                - sample: { byDistance: 1, rated: 1 }
              otherwise:
                - sample:
                    rated: { weighted: { 1: 0.34, 5: 0.33 } }
          - call: recommendation.GetRecommendations
          - call: profile.GetProfiles
          - work: { json: 42 }
          - work: { json: [167, rated] }
  user:
    <<: *pool
    methods:
      Call:
        steps:
          - work: { handler: 1, json: 100 }
          - call: users.CheckUser
  reservation:
    <<: *pool
    methods:
      Call:
        steps:
          - work: { handler: 1, json: 250 }
          - sample:
              nights: { integer: [1, 5] }
          - call: users.CheckUser
          - call: Reservation.MakeReservation
  geo:
    <<: *pool
    methods:
      Nearby:
        steps:
          # Each worker loads 1,000 hotels into memory on its first call.
          - once:
              - store: { to: mongodb, command: find, units: 1000, reply: 100KiB }
              - work: { encode: 100000 }
          # Examines grid squares ring by ring, until it has more than five hotels or is 20 km away.
          - work: { handler: 1, lookup: squares }
  profile:
    <<: *pool
    methods:
      GetProfiles:
        steps:
          - work: { handler: 1 }
          - repeat:
              times: rated
              steps:
                - store: { to: memcached-profile, command: get, reply: 500B }
                - work: { json: 484 }
  rate:
    <<: *pool
    methods:
      GetRates:
        steps:
          - work: { handler: 1 }
          # One hotel in three has a rate. The cache holds an empty string for the others.
          - repeat:
              times: hits
              steps:
                - store: { to: memcached-rate, command: get, reply: 70B }
          - work: { json: [200, rated] }
  recommendation:
    <<: *pool
    methods:
      GetRecommendations:
        steps:
          - once:
              - store: { to: mongodb, command: find, units: 1000, reply: 100KiB }
              - work: { encode: 100000 }
          - work: { handler: 1 }
          # Makes two passes over 1,000 hotels. They compute distances, or only compare one number each.
          - branch:
              share: byDistance
              steps:
                - work: { search: 2000 }
              otherwise:
                - work: { compute: 10 }
  Reservation:
    <<: *pool
    methods:
      CheckAvailability:
        steps:
          - work: { handler: 1 }
          # Formats the dates for the cache keys, at 0.2 us per hotel and night.
          - work: { compute: [0.2, rated, nights] }
          - repeat:
              times: [rated, nights]
              steps:
                - store: { to: memcached-reserve, command: get, reply: 32B }
                - store: { to: memcached-reserve, command: get, reply: 32B }
      MakeReservation:
        steps:
          - work: { handler: 1 }
          - repeat:
              times: nights
              steps:
                - store: { to: memcached-reserve, command: get, reply: 32B }
                - store: { to: memcached-reserve, command: get, reply: 32B }
          - repeat:
              times: nights
              steps:
                - store: { to: memcached-reserve, command: set }
          - repeat:
              times: nights
              steps:
                - store: { to: mongodb, command: insert, request: 200B }
  search:
    <<: *pool
    methods:
      Nearby:
        steps:
          - work: { handler: 1 }
          - call: geo.Nearby
          - call: rate.GetRates
  users:
    <<: *pool
    methods:
      CheckUser:
        steps:
          - once:
              # Each worker loads all 10,001 users on its first call.
              - store: { to: mongodb, command: find, units: 10001, reply: 600KiB }
              - work: { encode: 600000 }
          # Hashes the password and looks up the user.
          - work: { handler: 1, compute: 0.3, lookup: 1 }
requests:
  search: { call: hotels.Call }
  recommend: { call: recommendations.Call }
  login: { call: user.Call }
  reserve: { call: reservation.Call }
mixes:
  mixed: { search: 60%, recommend: 39%, login: 0.5%, reserve: 0.5% }
