# A re-execution of a BokiFlow workflow, on a log and a store that never fail. The workflow has logged a read. Its
# worker crashes after the store has applied a write, and before the write's result is logged. The client's retry
# takes the read from the log and repeats the write, which the store rejects by its version. The transcript ends there.

format: bokisim-case-2
case:
  system: boki-flow
  seed: 1
  settings: { workers: 1, retryAfter: 10000000 }
  network: { latency: { kind: constant, value: 30000 } }
  requests:
    - { client: 1, atNanos: 0, operation: buy }
  faults:
    timed:
      - { number: 0, atNanos: 610000, forNanos: 1000000, fault: { kind: crash, of: { names: [worker-1] } } }
  healNanos: 2000000
