name: measured
warmup: 20ms
duration: 100ms
replications: 1
cluster: { engines: 2 }
workload: [{ name: writers, arrival: { poisson: { rate: 1k/s } }, mix: { append: 100% } }]
measured:
  append.mean: { 1k/s: 1.5ms, 2k/s: 1.6ms }
measuredFile: measured.csv
variants:
  - { name: staging }
  - { name: copy, set: { measuredVariant: production } }
