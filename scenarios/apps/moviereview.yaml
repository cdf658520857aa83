# yaml-language-server: $schema=../application.schema.json
# DeathStarBench's MovieReview, as Nightcore's authors ported it. It has 12 C++ functions behind a web server.
# Three of them only load the initial data and are left out.
#
# The only request posts a review, which makes the documents of its user and its movie grow. The functions do
# little besides their calls and store requests.
#
# Sizes are in bytes, and a list is a product. For example, `[2, text]` is 2 bytes per character of the
# review.
name: moviereview
summary: Movie reviews; 9 C++ functions behind a web server
variables:
  text: 256 # characters in a review
  reviews: 100 # reviews in the document of a user or a movie
stores:
  compose-review-memcached: { kind: memcached, machine: cache }
  movie-id-memcached: { kind: memcached, machine: cache }
  user-memcached: { kind: memcached, machine: cache }
  rating-redis: { kind: redis, machine: cache }
  user-review-redis: { kind: redis, machine: cache }
  movie-review-redis: { kind: redis, machine: cache }
  mongodb: { kind: mongodb, machine: database }
functions:
  User: &pool
    language: cpp
    minWorkers: 8
    maxWorkers: 24
    methods:
      Upload:
        steps:
          - work: { handler: 1 }
          - store: { to: user-memcached, command: get }
          - call: ComposeReview.UploadUserId
  MovieId:
    <<: *pool
    methods:
      Upload:
        steps:
          - work: { handler: 1 }
          # The port writes the cache entry even after a hit.
          - store: { to: movie-id-memcached, command: get }
          - store: { to: movie-id-memcached, command: set }
          - call: ComposeReview.UploadMovieId
          - call: Rating.Upload
  Text:
    <<: *pool
    methods:
      Upload:
        steps:
          - work: { handler: 1 }
          - call: { to: ComposeReview.UploadText, input: text }
  UniqueId:
    <<: *pool
    methods:
      Upload:
        steps:
          - work: { handler: 1 }
          - call: ComposeReview.UploadUniqueId
  Rating:
    <<: *pool
    methods:
      Upload:
        steps:
          - work: { handler: 1 }
          - call: ComposeReview.UploadRating
          - store: { to: rating-redis, command: pipeline, units: 2 }
  ComposeReview:
    <<: *pool
    methods:
      UploadUserId: &upload
        steps:
          - work: { handler: 1 }
          # Creates a counter, stores this part of the review and increments the counter. The call that
          # delivers the fifth part assembles and stores the review.
          - store: { to: compose-review-memcached, command: add }
          - store: { to: compose-review-memcached, command: add, request: 128B }
          - store: { to: compose-review-memcached, command: increment, arrivalOf: 5 }
          - ifLast:
              - repeat:
                  times: 5
                  steps:
                    - store: { to: compose-review-memcached, command: get, reply: 100B }
              - call: { to: ReviewStorage.Store, input: [1.5, text] }
              - call: UserReview.Upload
              - call: MovieReview.Upload
      UploadMovieId: *upload
      UploadText: *upload
      UploadUniqueId: *upload
      UploadRating: *upload
  ReviewStorage:
    <<: *pool
    methods:
      Store:
        steps:
          - work: { handler: 1, encode: [3, text] }
          - store: { to: mongodb, command: insert, request: [2, text] }
  UserReview:
    <<: *pool
    methods:
      Upload:
        steps:
          - work: { handler: 1 }
          # MongoDB returns the whole document twice, at 47 bytes per review. The function ignores it.
          - store: { to: mongodb, command: find, units: reviews, reply: [47, reviews] }
          - store: { to: mongodb, command: findAndModify, units: reviews, reply: [47, reviews] }
          - store: { to: user-review-redis, command: count }
  MovieReview:
    <<: *pool
    methods:
      Upload:
        steps:
          - work: { handler: 1 }
          - store: { to: mongodb, command: find, units: reviews, reply: [47, reviews] }
          - store: { to: mongodb, command: findAndModify, units: reviews, reply: [47, reviews] }
          - store: { to: movie-review-redis, command: count }
requests:
  compose_review:
    input: [2, text]
    web:
      - parallel:
          - [{ call: User.Upload }]
          - [{ call: MovieId.Upload }]
          - [{ call: { to: Text.Upload, input: text } }]
          - [{ call: UniqueId.Upload }]
mixes:
  compose: { compose_review: 100% }
