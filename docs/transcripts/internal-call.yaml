# An internal call in Nightcore. The function `outer` calls `inner`, and the engine dispatches that call on its own
# node, without the gateway.

format: bokisim-case-2
case:
  system: nightcore
  seed: 1
  network: { latency: { kind: constant, value: 30000 } }
  functions:
    - {
        name: outer,
        language: go,
        minWorkers: 1,
        outputBytes: 8,
        steps: [{ op: call, fn: inner, inputBytes: 8 }],
      }
    - { name: inner, language: go, minWorkers: 1, outputBytes: 8, steps: [] }
  requests:
    - { fn: outer, inputBytes: 8, atNanos: 0, count: 1, gapNanos: 0, connections: 1 }
