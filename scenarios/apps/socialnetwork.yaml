# yaml-language-server: $schema=../application.schema.json
# DeathStarBench's SocialNetwork, as Nightcore's authors ported it. It has 11 C++ functions behind a web
# server, which fans each request out. The call graph, counts, sizes and amounts of work were read from the
# published port. Work that the original services did in parallel threads is sequential here, and work of less
# than a microsecond is left out.
#
# Some variables depend on how many posts have been written, so scenarios set them: the length of a user's
# document, and the hit rates of reads.
#
# A list is a product. `[25, media]` is 25 bytes per attachment, and `[0.001, userFound]` turns a rate per
# 1,000 into a probability. The amounts of `json` and `encode` are bytes, and `compute` is in microseconds.
name: socialnetwork
summary: Posts, timelines and followers; 11 C++ functions behind a web server
variables:
  text: 256 # characters in a post, without its mentions and links
  mentions: { integer: [1, 6] }
  urls: { integer: [1, 6] }
  media: { integer: [1, 5] }
  shortPosts: 0 # 1 gives a post 1 to 3 mentions, links and media, as in the published mixed workload
  posts: 100 # posts in a user's document
  userFound: 964 # user timeline reads per 1,000 that find a post
  userStale: 36 # user timeline reads per 1,000 that load the timeline from the database
  userMiss: 375 # cache misses per 1,000 posts found in user timelines
  homeFound: 945 # home timeline reads per 1,000 that find a post
  homeMiss: 487 # cache misses per 1,000 posts found in home timelines
  timelineCached: 0 # writes per 1,000 that find the user's timeline in the cache
  graphCached: 1000 # follows per 1,000 that find the set of followers in the cache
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
          - work: { handler: 1 }
          - call: { to: ComposePost.UploadMedia, input: [25, media] }
  User:
    <<: *pool
    methods:
      UploadCreator:
        steps:
          - work: { handler: 1 }
          - call: ComposePost.UploadCreator
  UniqueId:
    <<: *pool
    methods:
      Upload:
        steps:
          - work: { handler: 1 }
          - call: ComposePost.UploadUniqueId
  Text:
    <<: *pool
    methods:
      Upload:
        steps:
          # Compiles two regular expressions, for mentions and links, and runs both over the whole text. A
          # mention adds 14 characters to the text, and a link adds 72.
          - work: { handler: 1, regexCompile: 2, regexScan: [2, text] }
          - work: { regexScan: [28, mentions] }
          - work: { regexScan: [144, urls] }
          - call: { to: UrlShorten.Upload, input: [75, urls] }
          - call: { to: UserMention.Upload, input: [16, mentions] }
          # Scans the text again to substitute the shortened links.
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
          - repeat:
              times: mentions
              steps:
                - store: { to: user-memcached, command: get }
          - call: { to: ComposePost.UploadUserMentions, input: [40, mentions] }
  ComposePost:
    <<: *pool
    methods:
      UploadMedia: &upload
        steps:
          - work: { handler: 1 }
          # One pipeline stores this part of the post, increments the count of parts and sets an expiry.
          - store: { to: compose-post-redis, command: pipeline, units: 3, request: 256B, arrivalOf: 6 }
          # The call that delivers the sixth part assembles and stores the post.
          - ifLast: &last
              - store: { to: compose-post-redis, command: pipeline, units: 7, reply: 1KiB }
              # Parses every part but the text as JSON, and encodes the whole post. A post with a long text
              # and three links exceeds the inline size of a Nightcore message.
              - work: { json: 44, encode: 1000 }
              - work: { json: [45, mentions] }
              - work: { json: [55, media] }
              - work: { json: [140, urls] }
              # Approximates the size of the post in bytes, which grows with its text and its links.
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
          # Decodes the post and encodes it as a document.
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
                      # The MongoDB driver formats the document as JSON, which the function then parses.
                      - work: { compute: 12, json: 900 }
                      - store: { to: post-storage-memcached, command: set, request: 900B }
                    otherwise:
                      - work: { json: 900 }
      # The same method as ReadPosts, with the hit rates of home timelines.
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
          # MongoDB returns the user's whole document twice, at 45 bytes per post. The function ignores it.
          - store: { to: mongodb, command: find, units: posts, reply: [45, posts] }
          - store: { to: mongodb, command: findAndModify, units: posts, reply: [45, posts] }
          - store: { to: user-timeline-redis, command: count }
          - branch:
              share: [0.001, timelineCached]
              steps:
                - store: { to: user-timeline-redis, command: add }
      Read:
        output: 500B
        steps:
          - work: { handler: 1 }
          - store: { to: user-timeline-redis, command: range }
          - branch:
              share: [0.001, userStale]
              steps:
                - store: { to: mongodb, command: find, units: posts, reply: [45, posts] }
                # Searches the document from its beginning for each post.
                - work: { compute: 40 }
          - call: PostStorage.ReadPosts
          - branch:
              share: [0.001, userStale]
              steps:
                - store: { to: user-timeline-redis, command: pipeline, units: 2, request: [30, posts] }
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
          # On average a document lists 39 followers and 39 followees, and MongoDB returns all of it.
          - store: { to: mongodb, command: findAndModify, units: 78, reply: 3500B }
          - store: { to: mongodb, command: findAndModify, units: 78, reply: 3500B }
          - store: { to: social-graph-redis, command: pipeline, units: 2 }
          - branch:
              share: [0.001, graphCached]
              steps:
                - store: { to: social-graph-redis, command: add }
      GetFollowers:
        output: 400B
        steps:
          - work: { handler: 1 }
          - store: { to: social-graph-redis, command: count }
          # A list of 39 followers costs Redis as much as five short commands.
          - store: { to: social-graph-redis, command: range, units: 5, reply: 600B }
          - work: { encode: 600 }
requests:
  compose_post:
    input: [2, text]
    web:
      # `shortPosts` is 0 or 1, so this branch is a switch.
      - branch:
          share: shortPosts
          steps:
            - sample:
                mentions: { integer: [1, 3] }
                urls: { integer: [1, 3] }
                media: { integer: [1, 3] }
      - parallel:
          - [{ call: { to: Media.Upload, input: [40, media] } }]
          - [{ call: User.UploadCreator }]
          - [{ call: { to: Text.Upload, input: [2.2, text] } }]
          - [{ call: UniqueId.Upload }]
  # `compute` is the web server's Lua script decoding a post. Each of about a hundred fields copies the rest
  # of the message. That takes 40 to 60 us of Lua in isolation, and we assume 67% more next to other programs,
  # as measured for JSON decoding. The amount is in microseconds of C++, which are scaled for the language.
  read_user_timeline:
    web:
      - call: UserTimeline.Read
      - work: { compute: 30 }
  read_home_timeline:
    web:
      - call: HomeTimeline.Read
      - work: { compute: 30 }
  follow:
    web:
      - call: SocialGraph.Follow
mixes:
  write: { compose_post: 100% }
  mixed: { read_user_timeline: 40%, read_home_timeline: 25%, compose_post: 30%, follow: 5% }
