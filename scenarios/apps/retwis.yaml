# yaml-language-server: $schema=../application.schema.json
# Retwis, a small Twitter clone, on BokiStore, as in the Boki paper's comparison with MongoDB. Each method
# runs a built-in program (docs/reference/programs.md).
name: retwis
summary: A small Twitter clone on BokiStore
variables:
  user: { integer: [0, 9999] } # a random position among the users, in ten-thousandths
  ofAll: { weighted: { 0: 75%, 1: 25% } } # 1 lists the global timeline, and 0 the user's own
  among: 100 # percentage of the users that send requests
  users: 10000 # number of users
  posts: 2000 # number of posts in the initial data
  received: 24 # maximum number of posts in a user's initial timeline
  released: 0 # 1 enables the defects of the released library (docs/guides/objects.md)
functions:
  Login:
    language: go
    minWorkers: 24
    methods:
      Run:
        steps:
          - run:
              program: retwis.login
              with:
                # The user ID is the product (among / 100) * users * (user / 10000), rounded down. This picks
                # a random user from the first `among` percent of all users.
                user: &user [0.01, among, 0.0001, users, user]
                released: released
  Profile:
    language: go
    minWorkers: 24
    methods:
      Run:
        steps:
          - run:
              program: retwis.profile
              with: { user: *user, released: released }
  List:
    language: go
    minWorkers: 24
    methods:
      Run:
        steps:
          - run:
              program: retwis.list
              with: { user: *user, ofAll: ofAll, released: released }
  Post:
    language: go
    minWorkers: 24
    methods:
      Run:
        steps:
          - run:
              program: retwis.post
              with: { user: *user, released: released }
  # Loads the initial data. Scenarios call it at the start, with the mix `before`.
  Fill:
    language: go
    minWorkers: 4
    methods:
      Run:
        steps:
          - run:
              program: retwis.fill
              # 32 calls share the work, so the workload must have 32 clients.
              with: { users: users, posts: posts, received: received, calls: 32 }
requests:
  login: { call: Login.Run }
  profile: { call: Profile.Run }
  list: { call: List.Run }
  post: { call: Post.Run }
  fill: { call: Fill.Run }
mixes:
  people: { login: 15%, profile: 30%, list: 50%, post: 5% }
  writers: { post: 100% }
  before: { fill: 100% }
