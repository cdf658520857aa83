# yaml-language-server: $schema=application.schema.json
# A shop of a user's own, whose clients call functions.
name: shop
summary: Orders, a basket and a mail to the customer
variables:
  words: { whole: [10, 60] }
  items: { geometric: 3 }
  urls: { weighted: { 0: 48%, 1: 40%, 5: 12% } }
  text: 256
stores:
  orders: { kind: mongodb, machine: database }
  baskets: { kind: redis, machine: cache }
  sessions: { kind: memcached, machine: cache }
  stock: { kind: mysql, machine: database }
  mails: { kind: rabbitmq }
  bank: { kind: service, machine: elsewhere }
queues:
  mail-queue:
    machine: queue
    consumer: { name: Mailer, threads: 4, steps: [{ call: Mail.Send }] }
functions:
  Order:
    language: cpp
    minWorkers: 4
    maxWorkers: 8
    methods:
      Place:
        output: [8, words]
        steps:
          - once: [{ work: { handler: 10 } }]
          - work:
              {
                regexScan: [6, words],
                json: [8, words],
                handler: 1,
                compute: 5,
                encode: text,
                search: 10,
                logLine: 1,
              }
          - store: { to: stock, command: update, units: items }
          - store: { to: orders, command: insert, request: [8, words], reply: 100B }
          - callAsync: { to: Basket.Clear, input: 1KiB }
          - publish: { to: mail-queue, size: 500B }
          - store: { to: bank, command: request }
  Basket:
    language: go
    minWorkers: 4
    methods:
      Clear: { steps: [{ store: { to: baskets, command: remove } }] }
      Look:
        output: 2KiB
        steps:
          - parallel:
              - [{ store: { to: baskets, command: range, reply: 2KiB } }]
              - [{ store: { to: sessions, command: get } }]
          - branch:
              share: [0.01, words]
              steps: [{ store: { to: orders, command: find, reply: 2KiB } }]
              otherwise: [{ work: { json: text } }]
          - repeat: { times: urls, steps: [{ store: { to: sessions, command: set } }] }
  Mail:
    language: python
    methods:
      Send: { steps: [{ store: { to: mails, command: get } }] }
requests:
  look: { call: Basket.Look }
  order: { call: { to: Order.Place, input: [8, words] } }
mixes:
  visitors: { look: 80%, order: 20% }
  buyers: { order: 100% }
