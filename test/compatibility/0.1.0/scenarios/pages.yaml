name: pages
system: nightcore
application: apps/pages.yaml
duration: 100ms
warmup: 20ms
cluster: { webServers: 2 }
workload:
  - { name: readers, arrival: { closedLoop: { clients: 4 } } }
faults:
  - { at: 60ms, for: 10ms, pause: web-1 }
variants:
  - { name: as designed }
  - { name: as released, set: { profile: published, nightcore.callTimeout: 5s } }
