# yaml-language-server: $schema=../application.schema.json
# A function that does nothing, and a second function that calls it. They measure a runtime's overhead per
# call.
name: noop
summary: A function that does nothing, called from outside and from another function
functions:
  Noop:
    language: cpp
    minWorkers: 4
    methods:
      Run: { output: 100B, steps: [] }
  Caller:
    language: cpp
    minWorkers: 4
    methods:
      Run:
        output: 100B
        steps:
          - call: { to: Noop.Run, input: 100B }
requests:
  external: { call: { to: Noop.Run, input: 100B } }
  internal: { call: { to: Caller.Run, input: 100B } }
mixes:
  external: { external: 100% }
  internal: { internal: 100% }
