# Variants by name, combined with a sweep of one field and one of two fields together.
name: variants
summary: Cut intervals and sizes of records
duration: 20ms
warmup: 10ms
cluster: { engines: 3, workersPerEngine: 8 }
boki: { localCut: 300us }
workload:
  - { name: writers, arrival: { closedLoop: { clients: 4 } }, recordSize: 1KiB }
  - { name: calls, arrival: { poisson: { rate: 1k/s } }, mix: { checkTail: 1 } }
variants:
  - name: as released
  - name: small records
    set:
      { workload.writers.recordSize: 100B, workload.1.mix: { readPrev: 1 }, measured: { append.p50: 900us } }
sweep:
  - { path: workload.writers.arrival.closedLoop.clients, values: [1, 8] }
  - { paths: [boki.localCut, boki.globalCut], values: [200us, 1ms], label: cuts }
expect:
  - append.failed = 0
