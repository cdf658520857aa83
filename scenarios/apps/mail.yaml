# yaml-language-server: $schema=../application.schema.json
# Short-lived functions that use BokiQueue. Each call starts without any state, so a pop must first recover
# the queue's state from the log.
name: mail
summary: Functions that push to and pop from queues on the log
# Each request uses one of eight queues.
variables: { shard: { integer: [0, 7] } }
functions:
  Mail:
    language: go
    methods:
      Send:
        steps:
          - run:
              program: queue.push
              with: { queue: shard, size: 512B }
      Fetch:
        steps:
          - run:
              program: queue.pop
              with: { queue: shard }
requests:
  send: { call: Mail.Send }
  fetch: { call: Mail.Fetch }
mixes:
  people: { send: 40%, fetch: 60% }
