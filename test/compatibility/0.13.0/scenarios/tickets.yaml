name: tickets
system: tickets
warmup: 10ms
duration: 100ms
replications: 1
workload: [{ name: users, arrival: { poisson: { rate: 1k/s } }, mix: { take: 1 } }]
