# yaml-language-server: $schema=../application.schema.json
# Retwis, a small Twitter clone, on MongoDB, as in the Boki paper's comparison with BokiStore. Each method
# runs a built-in program (docs/reference/programs.md).
name: retwis-mongodb
summary: A small Twitter clone on MongoDB with two secondaries
variables:
  user: { integer: [0, 9999] } # a random position among the users, in ten-thousandths
  ofAll: { weighted: { 0: 75%, 1: 25% } } # 1 lists the global timeline, and 0 the user's own
  users: 10000 # number of users
  posts: 2000 # number of posts in the initial data
  received: 24 # maximum number of posts in a user's initial timeline
stores:
  database: { kind: mongodb, machine: database-1 }
  copy-2: { kind: mongodbSecondary, machine: database-2 }
  copy-3: { kind: mongodbSecondary, machine: database-3 }
functions:
  Login:
    language: go
    minWorkers: 24
    methods:
      Run:
        steps:
          - run:
              program: retwis-mongodb.login
              with:
                # The user ID is the product users * (user / 10000), rounded down.
                user: &user [0.0001, users, user]
  Profile:
    language: go
    minWorkers: 24
    methods:
      Run:
        steps:
          - run:
              program: retwis-mongodb.profile
              with: { user: *user }
  List:
    language: go
    minWorkers: 24
    methods:
      Run:
        steps:
          - run:
              program: retwis-mongodb.list
              with: { user: *user, ofAll: ofAll }
  Post:
    language: go
    minWorkers: 24
    methods:
      Run:
        steps:
          - run:
              program: retwis-mongodb.post
              with: { user: *user }
  # Loads the initial data. Scenarios call it at the start, with the mix `before`.
  Fill:
    language: go
    minWorkers: 4
    methods:
      Run:
        steps:
          - run:
              program: retwis-mongodb.fill
              with: { users: users, posts: posts, received: received }
requests:
  login: { call: Login.Run }
  profile: { call: Profile.Run }
  list: { call: List.Run }
  post: { call: Post.Run }
  fill: { call: Fill.Run }
mixes:
  people: { login: 15%, profile: 30%, list: 50%, post: 5% }
  before: { fill: 100% }
