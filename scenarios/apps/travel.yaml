# yaml-language-server: $schema=../application.schema.json
# Travel reservation, as the authors of Boki ran it: workflows that search and recommend hotels, and book a hotel and a flight together. What each
# does is a program that ships; workflows run on BokiFlow, Beldi or without a guarantee, as the scenario says.
#
# A search asks for a place in an area of which half is near hotels. Hotels and flights are drawn from so many that hardly two bookings meet.
name: travel
summary: Searches, recommendations and bookings of trips as workflows; 10 Go functions
variables:
  north: { integer: [0, 480] } # thousandths of degrees
  east: { integer: [0, 325] }
  hotel: { integer: [1, 100] }
  flight: { integer: [1, 100] }
stores:
  tables:
    kind: dynamodb
    items: { points: 80, rates: 80, recommendations: 79, users: 501, hotels: 100, flights: 100 }
functions:
  Gateway: &pool
    language: go
    minWorkers: 8
    maxWorkers: 8
    methods:
      Search: { steps: [{ run: { program: travel.search, with: { north: north, east: east } } }] }
      Recommend: { steps: [{ run: travel.recommend }] }
      Login: { steps: [{ run: travel.login }] }
      Reserve: { steps: [{ run: { program: travel.reserve, with: { hotel: hotel, flight: flight } } }] }
  Search: { <<: *pool, methods: { Nearby: { steps: [{ run: travel.nearby }] } } }
  Geo: { <<: *pool, methods: { Nearby: { steps: [{ run: travel.geo }] } } }
  Rate: { <<: *pool, methods: { Of: { steps: [{ run: travel.rate }] } } }
  Recommendation: { <<: *pool, methods: { Best: { steps: [{ run: travel.recommendation }] } } }
  User: { <<: *pool, methods: { Check: { steps: [{ run: travel.user }] } } }
  Frontend: { <<: *pool, methods: { Reserve: { steps: [{ run: travel.trip }] } } }
  Hotel: { <<: *pool, methods: { Book: { steps: [{ run: travel.hotel }] } } }
  Flight: { <<: *pool, methods: { Book: { steps: [{ run: travel.flight }] } } }
  Order: { <<: *pool, methods: { Place: { steps: [{ run: travel.order }] } } }
requests:
  search: { call: Gateway.Search }
  recommend: { call: Gateway.Recommend }
  login: { call: Gateway.Login }
  reserve: { call: Gateway.Reserve }
mixes:
  bookings: { reserve: 100% }
  travellers: { search: 60%, recommend: 39%, login: 0.5%, reserve: 0.5% }
