# yaml-language-server: $schema=../application.schema.json
# Retwis, a small Twitter, on durable objects of the shared log (BokiStore), as the published comparison with MongoDB has it.
name: retwis
summary: A small Twitter on durable objects of the shared log
variables:
  user: { integer: [0, 9999] }
  ofAll: { weighted: { 0: 75%, 1: 25% } }
  among: 100 # percent of the users that ask for anything
  users: 10000 # that there are
  posts: 2000 # that there are before anybody comes
  received: 24 # posts that a user has been given by then at most
  released: 0 # 1: with the defects of the released library
functions:
  Login:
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
                      {
                        program: retwis.login,
                        with: { user: [0.01, among, 0.0001, users, user], released: released },
                      },
                  },
                ],
            },
        },
    }
  Profile:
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
                      {
                        program: retwis.profile,
                        with: { user: [0.01, among, 0.0001, users, user], released: released },
                      },
                  },
                ],
            },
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
                      {
                        program: retwis.list,
                        with: { user: [0.01, among, 0.0001, users, user], ofAll: ofAll, released: released },
                      },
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
          Run:
            {
              steps:
                [
                  {
                    run:
                      {
                        program: retwis.post,
                        with: { user: [0.01, among, 0.0001, users, user], released: released },
                      },
                  },
                ],
            },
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
                        program: retwis.fill,
                        with: { users: users, posts: posts, received: received, calls: 32 },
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
  writers: { post: 100% }
  before: { fill: 100% }
