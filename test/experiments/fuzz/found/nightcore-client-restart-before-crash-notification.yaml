# Nightcore I1. A client restarted and sent a request before the gateway was notified of its crash. The gateway confused
# the two incarnations, and never answered.

case:
  system: nightcore
  seed: 617654019
  costs: true
  settings: { gatewayThreads: 4 }
  network: { latency: { kind: exponential, mean: 1304000, floor: 326000 } }
  functions:
    - { name: f2b, language: cpp, minWorkers: 0, maxWorkers: 20, outputBytes: 0, steps: [] }
  loads: [ { fn: f2b, inputBytes: 0, atNanos: 1000000, count: 24, gapNanos: 606000, connections: 29 } ]
  faults:
    timed:
      - number: 0
        atNanos: 13187540
        forNanos: 717000
        fault:
          kind: crash
          of: { names: [ client-load0 ] }
  healNanos: 13904540
