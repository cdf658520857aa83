# yaml-language-server: $schema=../application.schema.json
# Movie reviews, as the authors of Boki ran them: workflows that put a review together. The client has its answer once all functions that bring a part
# have been asked; the parts come together behind its back.
name: movie
summary: Reviews that workflows put together from parts; 10 Go functions
variables:
  user: { integer: [1, 1000] }
  movie: { integer: [1, 1000] }
stores:
  tables:
    kind: dynamodb
    items: { users: 1000, movies: 1000, reviewsOfUsers: 1000, reviewsOfMovies: 1000 }
functions:
  Frontend:
    language: go
    minWorkers: 16
    maxWorkers: 16
    methods: { Review: { steps: [{ run: { program: movie.review, with: { user: user, movie: movie } } }] } }
  ComposeReview:
    language: go
    minWorkers: 16
    maxWorkers: 16
    methods:
      Begin: { steps: [{ run: movie.begin }] }
      Upload: { steps: [{ run: movie.upload }] }
  UniqueId: &pool
    language: go
    minWorkers: 8
    maxWorkers: 8
    methods: { Upload: { steps: [{ run: movie.uniqueId }] } }
  User: { <<: *pool, methods: { Upload: { steps: [{ run: movie.user }] } } }
  MovieId: { <<: *pool, methods: { Upload: { steps: [{ run: movie.movieId }] } } }
  Rating: { <<: *pool, methods: { Upload: { steps: [{ run: movie.rating }] } } }
  Text: { <<: *pool, methods: { Upload: { steps: [{ run: movie.text }] } } }
  ReviewStorage: { <<: *pool, methods: { Store: { steps: [{ run: movie.store }] } } }
  UserReview: { <<: *pool, methods: { Add: { steps: [{ run: movie.userReview }] } } }
  MovieReview: { <<: *pool, methods: { Add: { steps: [{ run: movie.movieReview }] } } }
requests:
  review: { call: Frontend.Review }
mixes:
  reviewers: { review: 100% }
