name: shop-faults
summary: Workers, engines and services of a shop fail
system: nightcore
application: apps/shop.yaml
duration: 200ms
warmup: 50ms
cluster: { nodes: 2, coresPerNode: 4 }
nightcore: { restart: 20ms, callTimeout: 100ms }
workload:
  - { name: visitors, arrival: { poisson: { rate: 1k/s } }, mix: visitors }
faults:
  - { at: 60ms, crash: any running worker }
  - { at: 70ms, crash: any 2 idle workers of Basket }
  - { at: 80ms, for: 10ms, pause: store-orders }
  - { at: 100ms, for: 30ms, crash: engine-1 }
  - { at: 140ms, for: 5ms, pause: processes on node 2 }
  - { at: 150ms, for: 5ms, loss: { of: engines on node 2, to: gateway, share: 10% } }
  - { at: 160ms, for: 5ms, crash: launcher-1.Order }
  - { at: 170ms, for: 5ms, pause: [queue-mail-queue, consumer-Mailer, client-visitors] }
heal: 200ms
