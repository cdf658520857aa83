# yaml-language-server: $schema=../application.schema.json
# One function that computes for 1.5 ms. The scenario frozen-pool uses it to show how a worker pool responds
# to a step in load.
name: step
summary: One function with 1.5 ms of work
functions:
  Resize:
    language: cpp
    minWorkers: 4
    maxWorkers: 40
    methods:
      # `compute` is in microseconds.
      Run:
        output: 100B
        steps:
          - work: { compute: 1500 }
requests:
  resize: { call: { to: Resize.Run, input: 100B } }
mixes:
  all: { resize: 100% }
