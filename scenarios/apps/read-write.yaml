# yaml-language-server: $schema=../application.schema.json
# A workflow that accesses ten items of DynamoDB, and sleeps for 5 ms after each.
name: read-write
summary: A workflow of ten reads and writes; 1 Go function
variables:
  reads: 5 # number of accesses that are reads
  first: { integer: [0, 9990] }
stores:
  tables: { kind: dynamodb, items: { items: 10000 } }
functions:
  Accesses:
    language: go
    minWorkers: 32
    maxWorkers: 32
    methods:
      Run:
        steps:
          - run: { program: operations.readWrite, with: { reads: reads, first: first } }
requests:
  access: { call: Accesses.Run }
mixes:
  accesses: { access: 100% }
