name: theatre
system: nightcore-boki
application: theatre.app.yaml
duration: 2s
workload: [{ name: visitors, arrival: { poisson: { rate: 500/s } } }]
