# yaml-language-server: $schema=../application.schema.json
# Producers and consumers for three message queues: BokiQueue on the shared log, Pulsar, and SQS. Pulsar has a
# broker on every worker server and three bookies. A scenario selects the queue through its workloads' mixes.
#
# Each producer or consumer is one long-running call of a built-in program (docs/reference/programs.md).
name: queues
summary: Producers and consumers of BokiQueue, Pulsar and SQS
variables:
  number: { client: 1000000 } # the client's index; the modulus is large enough never to wrap
  producerInterval: 10000000 # nanoseconds between pushes
  consumerInterval: 1000000 # nanoseconds between polls of an empty BokiQueue
  consumers: 8 # Pulsar consumers; must match the number of clients
  shards: 8 # BokiQueue shards
  messages: 0 # messages per BokiQueue producer; 0 means no limit
  work: 0 # nanoseconds that a BokiQueue consumer works on each message
  lease: 0 # nanoseconds until an unconfirmed message is redelivered; 0 disables leases
  brokers: 8 # Pulsar brokers in use, from broker-1 upwards
stores:
  broker-1: { kind: pulsar, machine: node-1 }
  broker-2: { kind: pulsar, machine: node-2 }
  broker-3: { kind: pulsar, machine: node-3 }
  broker-4: { kind: pulsar, machine: node-4 }
  broker-5: { kind: pulsar, machine: node-5 }
  broker-6: { kind: pulsar, machine: node-6 }
  broker-7: { kind: pulsar, machine: node-7 }
  broker-8: { kind: pulsar, machine: node-8 }
  bookie-1: { kind: bookkeeper, machine: bookie-1 }
  bookie-2: { kind: bookkeeper, machine: bookie-2 }
  bookie-3: { kind: bookkeeper, machine: bookie-3 }
  sqs: { kind: sqs, machine: aws }
functions:
  Producer:
    language: go
    minWorkers: 32
    maxWorkers: 32
    methods:
      Boki:
        steps:
          - run:
              program: queue.produce
              with: { shards: shards, interval: producerInterval, messages: messages }
      Pulsar:
        steps:
          - run:
              program: pulsar.produce
              with: { brokers: brokers, interval: producerInterval }
      Sqs:
        steps:
          - run:
              program: sqs.produce
              with: { interval: producerInterval }
  Consumer:
    language: go
    minWorkers: 32
    maxWorkers: 32
    methods:
      Boki:
        steps:
          - run:
              program: queue.consume
              with: { consumer: number, shards: shards, interval: consumerInterval, work: work, lease: lease }
      Pulsar:
        steps:
          - run:
              program: pulsar.consume
              with: { brokers: brokers, consumer: number, consumers: consumers }
      Sqs:
        steps:
          - run: sqs.consume
requests:
  produce-boki: { call: Producer.Boki }
  consume-boki: { call: Consumer.Boki }
  produce-pulsar: { call: Producer.Pulsar }
  consume-pulsar: { call: Consumer.Pulsar }
  produce-sqs: { call: Producer.Sqs }
  consume-sqs: { call: Consumer.Sqs }
mixes:
  boki-producers: { produce-boki: 100% }
  boki-consumers: { consume-boki: 100% }
  pulsar-producers: { produce-pulsar: 100% }
  pulsar-consumers: { consume-pulsar: 100% }
  sqs-producers: { produce-sqs: 100% }
  sqs-consumers: { consume-sqs: 100% }
