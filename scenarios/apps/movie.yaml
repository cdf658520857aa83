# yaml-language-server: $schema=../application.schema.json
# The movie review workflows of the Boki paper. The front end calls the functions that supply the parts of a
# review, and responds without waiting for them. The review is assembled and stored in the background.
#
# Each method runs a built-in program (docs/reference/programs.md). The scenario selects the workflow library.
name: movie
summary: Workflows that assemble a movie review from its parts; 10 Go functions
variables:
  user: { integer: [1, 1000] }
  movie: { integer: [1, 1000] }
stores:
  tables:
    kind: dynamodb
    # The initial number of items in each table.
    items: { users: 1000, movies: 1000, reviewsOfUsers: 1000, reviewsOfMovies: 1000 }
functions:
  Frontend:
    language: go
    minWorkers: 16
    maxWorkers: 16
    methods:
      Review:
        steps:
          - run:
              program: movie.review
              with: { user: user, movie: movie }
  ComposeReview:
    language: go
    minWorkers: 16
    maxWorkers: 16
    methods:
      Begin:
        steps:
          - run: movie.begin
      Upload:
        steps:
          - run: movie.upload
  UniqueId: &pool
    language: go
    minWorkers: 8
    maxWorkers: 8
    methods:
      Upload:
        steps:
          - run: movie.uniqueId
  User:
    <<: *pool
    methods:
      Upload:
        steps:
          - run: movie.user
  MovieId:
    <<: *pool
    methods:
      Upload:
        steps:
          - run: movie.movieId
  Rating:
    <<: *pool
    methods:
      Upload:
        steps:
          - run: movie.rating
  Text:
    <<: *pool
    methods:
      Upload:
        steps:
          - run: movie.text
  ReviewStorage:
    <<: *pool
    methods:
      Store:
        steps:
          - run: movie.store
  UserReview:
    <<: *pool
    methods:
      Add:
        steps:
          - run: movie.userReview
  MovieReview:
    <<: *pool
    methods:
      Add:
        steps:
          - run: movie.movieReview
requests:
  review: { call: Frontend.Review }
mixes:
  reviewers: { review: 100% }
