name: shop
system: nightcore-boki
application: apps/shop.yaml
duration: 200ms
warmup: 20ms
workload: [{ name: visitors, arrival: { poisson: { rate: 50/s } } }]
variants:
  - { name: BokiFlow, set: { workflows.library: bokiflow } }
  - { name: Beldi, set: { workflows.library: beldi } }
  - { name: no guarantee, set: { workflows.library: unsafe } }
