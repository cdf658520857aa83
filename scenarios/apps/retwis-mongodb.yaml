# yaml-language-server: $schema=../application.schema.json
# Retwis, a small Twitter, on MongoDB, as the published comparison with BokiStore has it.
name: retwis-mongodb
summary: A small Twitter on MongoDB with two secondaries
variables:
  user: { integer: [0, 9999] }
  ofAll: { weighted: { 0: 75%, 1: 25% } }
  users: 10000 # that there are
  posts: 2000 # that there are before anybody comes
  received: 24 # posts that a user has been given by then at most
stores:
  database: { kind: mongodb, machine: database-1 }
  copy-2: { kind: mongodbSecondary, machine: database-2 }
  copy-3: { kind: mongodbSecondary, machine: database-3 }
functions:
  Login:
    {
      language: go,
      minWorkers: 24,
      methods:
        {
          Run: { steps: [{ run: { program: retwis-mongodb.login, with: { user: [0.0001, users, user] } } }] },
        },
    }
  Profile:
    {
      language: go,
      minWorkers: 24,
      methods:
        {
          Run:
            { steps: [{ run: { program: retwis-mongodb.profile, with: { user: [0.0001, users, user] } } }] },
        },
    }
  List:
    {
      language: go,
      minWorkers: 24,
      methods:
        {
          Run:
            {
              steps:
                [
                  {
                    run:
                      { program: retwis-mongodb.list, with: { user: [0.0001, users, user], ofAll: ofAll } },
                  },
                ],
            },
        },
    }
  Post:
    {
      language: go,
      minWorkers: 24,
      methods:
        {
          Run: { steps: [{ run: { program: retwis-mongodb.post, with: { user: [0.0001, users, user] } } }] },
        },
    }
  Fill:
    {
      language: go,
      minWorkers: 4,
      methods:
        {
          Run:
            {
              steps:
                [
                  {
                    run:
                      {
                        program: retwis-mongodb.fill,
                        with: { users: users, posts: posts, received: received },
                      },
                  },
                ],
            },
        },
    }
requests:
  login: { call: Login.Run }
  profile: { call: Profile.Run }
  list: { call: List.Run }
  post: { call: Post.Run }
  fill: { call: Fill.Run }
mixes:
  people: { login: 15%, profile: 30%, list: 50%, post: 5% }
  before: { fill: 100% }
