name: shop
stores:
  db: { kind: generic, latency: 2ms, concurrency: 8 }
functions:
  front:
    language: go
    methods:
      Buy:
        steps:
          - cpu: 1ms
          - call: { to: stock.Take, timeout: 100ms, retry: { attempts: 3, backoff: 10ms, jitter: 100%, budget: 20% } }
  stock:
    language: java
    replicas: 2
    cores: 1
    workers: 4
    queueLimit: 20
    methods:
      Take: { steps: [{ cpu: 3ms }, { store: { to: db, command: update } }] }
requests:
  buy: { call: front.Buy }
