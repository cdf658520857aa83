# yaml-language-server: $schema=../application.schema.json
# Messages through queues on the shared log (BokiQueue), by functions that begin without knowing anything of the queue.
name: mail
summary: Functions that push to and pop from queues on the log
variables: { shard: { integer: [0, 7] } }
functions:
  Mail:
    language: go
    methods:
      Send: { steps: [{ run: { program: queue.push, with: { queue: shard, size: 512B } } }] }
      Fetch: { steps: [{ run: { program: queue.pop, with: { queue: shard } } }] }
requests:
  send: { call: Mail.Send }
  fetch: { call: Mail.Fetch }
mixes:
  people: { send: 40%, fetch: 60% }
