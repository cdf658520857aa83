# yaml-language-server: $schema=../application.schema.json
# Each request overwrites one random counter, which is an object of BokiStore.
name: counters
summary: Transactions on single counters in BokiStore
variables:
  counters: 4000 # number of counters
functions:
  Counter:
    language: go
    methods:
      Overwrite:
        steps:
          - run: { program: counters.overwrite, with: { counters: counters } }
requests:
  overwrite: { call: Counter.Overwrite }
mixes:
  overwrites: { overwrite: 100% }
