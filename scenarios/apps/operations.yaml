# yaml-language-server: $schema=../application.schema.json
# A workflow that times one read, one write, one conditional write and one call of an empty workflow.
#
# Each method runs a built-in program (docs/reference/programs.md). The scenario selects the workflow library.
name: operations
summary: A workflow that times its read, write, conditional write and invoke; 2 Go functions
stores:
  tables: { kind: dynamodb }
functions:
  Caller: &pool
    language: go
    minWorkers: 8
    maxWorkers: 8
    methods:
      Run:
        steps:
          - run: operations.measureShared
      Prepare:
        steps:
          - run: { program: operations.prepare, with: { rows: 20 } }
  Callee:
    <<: *pool
    methods:
      Run:
        steps:
          - run: operations.noop
requests:
  measure: { call: Caller.Run }
  prepare: { call: Caller.Prepare }
mixes:
  default: &all { measure: 100% }
  all: *all
  before: { prepare: 100% }
