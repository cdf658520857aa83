# yaml-language-server: $schema=../application.schema.json
# The travel reservation workflows of the Boki paper. They search for and recommend hotels, and book a hotel
# and a flight in one transaction. Each method runs a built-in program (docs/reference/programs.md). The
# scenario selects the workflow library.
#
# About half of the search area is near hotels. There are enough hotels and flights that bookings rarely
# conflict.
name: travel
summary: Workflows that search for, recommend and book trips; 10 Go functions
variables:
  # The position of a search within the area, in thousandths of a degree.
  north: { integer: [0, 480] }
  east: { integer: [0, 325] }
  hotel: { integer: [1, 100] }
  flight: { integer: [1, 100] }
stores:
  tables:
    kind: dynamodb
    # The initial number of items in each table.
    items: { points: 80, rates: 80, recommendations: 79, users: 501, hotels: 100, flights: 100 }
functions:
  Gateway: &pool
    language: go
    minWorkers: 8
    maxWorkers: 8
    methods:
      Search:
        steps:
          - run:
              program: travel.search
              with: { north: north, east: east }
      Recommend:
        steps:
          - run: travel.recommend
      Login:
        steps:
          - run: travel.login
      Reserve:
        steps:
          - run:
              program: travel.reserve
              with: { hotel: hotel, flight: flight }
  Search:
    <<: *pool
    methods:
      Nearby:
        steps:
          - run: travel.nearby
  Geo:
    <<: *pool
    methods:
      Nearby:
        steps:
          - run: travel.geo
  Rate:
    <<: *pool
    methods:
      Of:
        steps:
          - run: travel.rate
  Recommendation:
    <<: *pool
    methods:
      Best:
        steps:
          - run: travel.recommendation
  User:
    <<: *pool
    methods:
      Check:
        steps:
          - run: travel.user
  Frontend:
    <<: *pool
    methods:
      Reserve:
        steps:
          - run: travel.trip
  Hotel:
    <<: *pool
    methods:
      Book:
        steps:
          - run: travel.hotel
  Flight:
    <<: *pool
    methods:
      Book:
        steps:
          - run: travel.flight
  Order:
    <<: *pool
    methods:
      Place:
        steps:
          - run: travel.order
requests:
  search: { call: Gateway.Search }
  recommend: { call: Gateway.Recommend }
  login: { call: Gateway.Login }
  reserve: { call: Gateway.Reserve }
mixes:
  bookings: { reserve: 100% }
  travellers: { search: 60%, recommend: 39%, login: 0.5%, reserve: 0.5% }
