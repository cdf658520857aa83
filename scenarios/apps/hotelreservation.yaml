# yaml-language-server: $schema=../application.schema.json
# HotelReservation of DeathStarBench, as the authors of Nightcore ported it: 11 functions, all Go, one of which clients call directly. All calls
# are made one after the other.
#
# A search is of one of two kinds: from half of the places that are asked for no hotel is within 10 km, and from most of the others five are.
# Its availability check asks for two counts a hotel and night, one after the other, which is what the 99th percentile is made of.
#
# Sizes and work are read from the published port. Front-end functions get and give JSON, in which a hotel takes about 170 bytes.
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
          - { work: { handler: 1, json: 80 } }
          # Hotels within 10 km, those of them with a rate, and the squares of 500 m that are looked through for them.
          - branch:
              share: 51.7%
              steps:
                - sample:
                    hits: { weighted: { 1: 0.6%, 2: 0.6%, 3: 0.6%, 4: 0.6%, 5: 97.6% } }
                    rated: { weighted: { 0: 0.4%, 1: 33.8%, 2: 65.8% } }
                    squares: { weighted: { 100: 25%, 370: 25%, 680: 25%, 1110: 25% } }
              otherwise:
                - sample: { squares: { weighted: { 1500: 25%, 2300: 25%, 3400: 25%, 5100: 25% } } }
          - sample:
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
          - { call: search.Nearby }
          - { call: Reservation.CheckAvailability }
          - { call: profile.GetProfiles }
          - { work: { json: 42 } }
          - { work: { json: [167, rated] } }
  recommendations:
    <<: *pool
    methods:
      Call:
        output: [180, rated]
        steps:
          - work: { handler: 1, json: 60 }
          # The nearest hotel for a third of the requests, five of the best for another, the cheapest for the last.
          - branch:
              share: 33%
              steps: [{ sample: { byDistance: 1, rated: 1 } }]
              otherwise: [{ sample: { rated: { weighted: { 1: 34%, 5: 33% } } } }]
          - call: recommendation.GetRecommendations
          - call: profile.GetProfiles
          - work: { json: 42 }
          - work: { json: [167, rated] }
  user:
    <<: *pool
    methods:
      Call: { steps: [{ work: { handler: 1, json: 100 } }, { call: users.CheckUser }] }
  reservation:
    <<: *pool
    methods:
      Call:
        steps:
          - work: { handler: 1, json: 250 }
          - sample: { nights: { integer: [1, 5] } }
          - call: users.CheckUser
          - call: Reservation.MakeReservation
  geo:
    <<: *pool
    methods:
      Nearby:
        steps:
          # Every worker keeps 1,000 hotels in memory, which it loads at its first call.
          - once:
              - { store: { to: mongodb, command: find, units: 1000, reply: 100KiB } }
              - { work: { encode: 100000 } }
          # Squares around the place, ring by ring, until they have more than five hotels or are 20 km away.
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
                [{ store: { to: memcached-profile, command: get, reply: 500B } }, { work: { json: 484 } }]
  rate:
    <<: *pool
    methods:
      GetRates:
        steps:
          - work: { handler: 1 }
          # Every third hotel has a rate; of the others an empty text is stored.
          - repeat: { times: hits, steps: [{ store: { to: memcached-rate, command: get, reply: 70B } }] }
          - work: { json: [200, rated] }
  recommendation:
    <<: *pool
    methods:
      GetRecommendations:
        steps:
          - once:
              - { store: { to: mongodb, command: find, units: 1000, reply: 100KiB } }
              - { work: { encode: 100000 } }
          - work: { handler: 1 }
          # Two passes over 1,000 hotels, which compute the distance to each, or only compare a number of each.
          - branch:
              {
                share: byDistance,
                steps: [{ work: { search: 2000 } }],
                otherwise: [{ work: { compute: 10 } }],
              }
  Reservation:
    <<: *pool
    methods:
      CheckAvailability:
        steps:
          - work: { handler: 1 }
          # Dates as text, for the keys.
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
          - repeat: { times: nights, steps: [{ store: { to: memcached-reserve, command: set } }] }
          - repeat: { times: nights, steps: [{ store: { to: mongodb, command: insert, request: 200B } }] }
  search:
    <<: *pool
    methods:
      Nearby: { steps: [{ work: { handler: 1 } }, { call: geo.Nearby }, { call: rate.GetRates }] }
  users:
    <<: *pool
    methods:
      CheckUser:
        steps:
          - once:
              - { store: { to: mongodb, command: find, units: 10001, reply: 600KiB } }
              - { work: { encode: 600000 } }
          # The password's hash, and a lookup.
          - work: { handler: 1, compute: 0.3, lookup: 1 }
requests:
  search: { call: hotels.Call }
  recommend: { call: recommendations.Call }
  login: { call: user.Call }
  reserve: { call: reservation.Call }
mixes:
  mixed: { search: 60%, recommend: 39%, login: 0.5%, reserve: 0.5% }
