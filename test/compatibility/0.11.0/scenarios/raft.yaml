name: raft
system: raft
warmup: 50ms
duration: 600ms
replications: 1
workload: [{ name: writers, arrival: { poisson: { rate: 500/s } }, mix: { append: 1 } }]
faults: [{ at: 200ms, crash: leader }]
