name: pause
warmup: 50ms
duration: 400ms
replications: 1
cluster: { engines: 2 }
workload: [{ name: writers, arrival: { poisson: { rate: 500/s } }, mix: { append: 100% } }]
faults: [{ at: 250ms, for: 50ms, pause: storage-1 }]
expect: [append.outage < 100ms]
