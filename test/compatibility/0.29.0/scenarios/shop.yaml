name: shop
system: nightcore-boki
application: shop.app.yaml
design: eager
warmup: 100ms
duration: 600ms
replications: 1
cluster: { nodes: 2 }
boki: { engineCache: on, auxData: on }
nightcore: { workerChurn: off }
workflows: { lostWrites: off, calleesCommitLast: off }
workload: [{ name: customers, arrival: { poisson: { rate: 100/s } } }]
expect: [crediting.p50 < 100ms]
variants:
  - { name: kept, set: { design: none } }
  - name: collected
    set:
      collection:
        objects: on
        workflows: on
        collectors: 2
        every: 20ms
        checkpointRecords: 4
        checkpointAfter: 50ms
        reportEvery: 20ms
        snapshotLifetime: 50ms
        executionLifetime: 50ms
