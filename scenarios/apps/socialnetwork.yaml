# yaml-language-server: $schema=../application.schema.json
# SocialNetwork of DeathStarBench, as the authors of Nightcore ported it: 11 functions, all C++, behind a web server that fans a
# request out. Graph, counts, sizes and work are read from the published port. What an original service did with threads of its own
# is done one after the other here. Work of less than a microsecond is left out.
#
# A variable is a count, a size or a share in thousandths. Some of them depend on how much has been written so far, which a scenario
# sets: how many posts a user's document holds, how often a read finds its post and finds it in the cache.
name: socialnetwork
summary: Posts, timelines and followers; 11 C++ functions behind a web server
variables:
  text: 256 # characters of a post, without its mentions and links
  mentions: { integer: [1, 6] }
  urls: { integer: [1, 6] }
  media: { integer: [1, 5] }
  shortPosts: 0 # 1: posts have 1 to 3 mentions, links and media each, as in the published mix, which sets text to 64
  posts: 100 # in the document of a user
  userFound: 964 # of 1,000 reads of a user's timeline: find a post,
  userStale: 36 # go to the database for the timeline,
  userMiss: 375 # and of those that find a post: not in the cache
  homeFound: 945 # of 1,000 reads of a home timeline
  homeMiss: 487
  timelineCached: 0 # of 1,000 writes: the user's timeline is in the cache
  graphCached: 1000 # of 1,000 follows: the set of followers is
stores:
  compose-post-redis: { kind: redis, machine: cache }
  user-timeline-redis: { kind: redis, machine: cache }
  home-timeline-redis: { kind: redis, machine: cache }
  social-graph-redis: { kind: redis, machine: cache }
  user-memcached: { kind: memcached, machine: cache }
  post-storage-memcached: { kind: memcached, machine: cache }
  mongodb: { kind: mongodb, machine: database }
queues:
  write-home-timeline:
    machine: queue
    consumer:
      name: WriteHomeTimeline
      threads: 4
      steps:
        - call: SocialGraph.GetFollowers
        # At most two timelines are written, in one pipeline.
        - store: { to: home-timeline-redis, command: pipeline, units: 2, request: 128B }
functions:
  Media: &pool
    language: cpp
    minWorkers: 4
    maxWorkers: 20
    methods:
      Upload:
        steps:
          - { work: { handler: 1 } }
          - { call: { to: ComposePost.UploadMedia, input: [25, media] } }
  User:
    <<: *pool
    methods:
      UploadCreator: { steps: [{ work: { handler: 1 } }, { call: ComposePost.UploadCreator }] }
  UniqueId:
    <<: *pool
    methods:
      Upload: { steps: [{ work: { handler: 1 } }, { call: ComposePost.UploadUniqueId }] }
  Text:
    <<: *pool
    methods:
      Upload:
        steps:
          # Two patterns, for mentions and for links, are compiled and run over the whole text: a mention is 14 characters of it, a link 72.
          - work: { handler: 1, regexCompile: 2, regexScan: [2, text] }
          - work: { regexScan: [28, mentions] }
          - work: { regexScan: [144, urls] }
          - call: { to: UrlShorten.Upload, input: [75, urls] }
          - call: { to: UserMention.Upload, input: [16, mentions] }
          # The links once more, to put the short ones in their places.
          - work: { regexScan: text }
          - work: { regexScan: [14, mentions] }
          - work: { regexScan: [72, urls] }
          - call: { to: ComposePost.UploadText, input: [1.6, text] }
  UrlShorten:
    <<: *pool
    methods:
      Upload:
        output: [31, urls]
        steps:
          - work: { handler: 1, encode: [150, urls] }
          - store: { to: mongodb, command: insert, units: urls, request: [150, urls] }
          - call: { to: ComposePost.UploadUrls, input: [113, urls] }
  UserMention:
    <<: *pool
    methods:
      Upload:
        steps:
          - work: { handler: 1 }
          - repeat: { times: mentions, steps: [{ store: { to: user-memcached, command: get } }] }
          - call: { to: ComposePost.UploadUserMentions, input: [40, mentions] }
  ComposePost:
    <<: *pool
    methods:
      UploadMedia: &upload
        steps:
          - work: { handler: 1 }
          # One component of the post, the count of components and an expiry, in one pipeline.
          - store: { to: compose-post-redis, command: pipeline, units: 3, request: 256B, arrivalOf: 6 }
          # Whoever brings the sixth component goes on with the post.
          - ifLast: &last
              - store: { to: compose-post-redis, command: pipeline, units: 7, reply: 1KiB }
              # All components but the text are JSON. The whole post is written as a message; one with a long text and three links is
              # too long for a message of the runtime.
              - work: { json: 44, encode: 1000 }
              - work: { json: [45, mentions] }
              - work: { json: [55, media] }
              - work: { json: [140, urls] }
              - call: { to: PostStorage.StorePost, input: [1.29, text, urls] }
              - call: UserTimeline.Write
              - publish: { to: write-home-timeline, size: 256B }
      UploadCreator: *upload
      UploadText: *upload
      UploadUrls: *upload
      UploadUserMentions: *upload
      UploadUniqueId:
        steps:
          - work: { handler: 1 }
          - store: { to: compose-post-redis, command: pipeline, units: 4, request: 256B, arrivalOf: 6 }
          - ifLast: *last
  PostStorage:
    <<: *pool
    methods:
      StorePost:
        steps:
          # The message read, and the document made of it.
          - work: { handler: 1, encode: 2000 }
          - store: { to: mongodb, command: insert, request: 1KiB }
      ReadPosts:
        output: 500B
        steps:
          - work: { handler: 1 }
          - branch:
              share: [0.001, userFound]
              steps:
                - store: { to: post-storage-memcached, command: get, reply: 900B }
                - branch:
                    share: [0.001, userMiss]
                    steps: &fill
                      - store: { to: mongodb, command: find, reply: 830B }
                      # The driver writes the document as JSON, a formatted print for each number; then that is parsed.
                      - work: { compute: 12, json: 900 }
                      - store: { to: post-storage-memcached, command: set, request: 900B }
                    otherwise: [{ work: { json: 900 } }]
      # The same method, called by readers of another timeline.
      ReadHomePosts:
        output: 500B
        steps:
          - work: { handler: 1 }
          - branch:
              share: [0.001, homeFound]
              steps:
                - store: { to: post-storage-memcached, command: get, reply: 900B }
                - branch: { share: [0.001, homeMiss], steps: *fill, otherwise: [{ work: { json: 900 } }] }
  UserTimeline:
    <<: *pool
    methods:
      Write:
        steps:
          - work: { handler: 1 }
          # The whole document, which grows with every post of the user, comes twice: found, and changed. Nothing of it is read.
          - store: { to: mongodb, command: find, units: posts, reply: [45, posts] }
          - store: { to: mongodb, command: findAndModify, units: posts, reply: [45, posts] }
          - store: { to: user-timeline-redis, command: count }
          - branch:
              share: [0.001, timelineCached]
              steps: [{ store: { to: user-timeline-redis, command: add } }]
      Read:
        output: 500B
        steps:
          - work: { handler: 1 }
          - store: { to: user-timeline-redis, command: range }
          - branch:
              share: [0.001, userStale]
              steps:
                - store: { to: mongodb, command: find, units: posts, reply: [45, posts] }
                # Each post is looked for from the beginning of the document.
                - work: { compute: 40 }
          - call: PostStorage.ReadPosts
          - branch:
              share: [0.001, userStale]
              steps:
                [{ store: { to: user-timeline-redis, command: pipeline, units: 2, request: [30, posts] } }]
  HomeTimeline:
    <<: *pool
    methods:
      Read:
        output: 500B
        steps:
          - work: { handler: 1 }
          - store: { to: home-timeline-redis, command: range }
          - call: PostStorage.ReadHomePosts
  SocialGraph:
    <<: *pool
    methods:
      Follow:
        steps:
          - work: { handler: 1 }
          # A document has 39 users who follow and 39 who are followed, on average, and comes back whole.
          - store: { to: mongodb, command: findAndModify, units: 78, reply: 3500B }
          - store: { to: mongodb, command: findAndModify, units: 78, reply: 3500B }
          - store: { to: social-graph-redis, command: pipeline, units: 2 }
          - branch:
              { share: [0.001, graphCached], steps: [{ store: { to: social-graph-redis, command: add } }] }
      GetFollowers:
        output: 400B
        steps:
          - work: { handler: 1 }
          - store: { to: social-graph-redis, command: count }
          # To redis, a list of 39 is as much as five short commands.
          - store: { to: social-graph-redis, command: range, units: 5, reply: 600B }
          - work: { encode: 600 }
requests:
  compose_post:
    input: [2, text]
    web:
      - branch:
          share: shortPosts
          steps:
            [
              {
                sample:
                  { mentions: { integer: [1, 3] }, urls: { integer: [1, 3] }, media: { integer: [1, 3] } },
              },
            ]
      - parallel:
          - [{ call: { to: Media.Upload, input: [40, media] } }]
          - [{ call: User.UploadCreator }]
          - [{ call: { to: Text.Upload, input: [2.2, text] } }]
          - [{ call: UniqueId.Upload }]
  # The script takes a post out of its message field by field, and each of some hundred fields copies the rest of the message: 40 to 60 us of Lua
  # in a loop, and two thirds more beside other programs, as was measured of decoding JSON.
  read_user_timeline: { web: [{ call: UserTimeline.Read }, { work: { compute: 30 } }] }
  read_home_timeline: { web: [{ call: HomeTimeline.Read }, { work: { compute: 30 } }] }
  follow: { web: [{ call: SocialGraph.Follow }] }
mixes:
  write: { compose_post: 100% }
  mixed: { read_user_timeline: 40%, read_home_timeline: 25%, compose_post: 30%, follow: 5% }
