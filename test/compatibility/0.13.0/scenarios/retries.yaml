name: retries
system: rpc
application: shop.app.yaml
warmup: 200ms
duration: 2s
replications: 1
healthCheck: { detectionTime: 200ms }
workload: [{ name: users, arrival: { poisson: { rate: 100/s } }, timeout: 1s }]
variants:
  - name: healthy
  - name: failing
    set:
      services.stock.errorRate: 10%
      faults: [{ at: 1s, for: 300ms, delay: { of: service stock, by: 20ms } }]
