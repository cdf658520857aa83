# yaml-language-server: $schema=./scenario.schema.json
#
# What does lock contention cost a workflow? A booking locks a hotel and a flight, and aborts if another
# transaction holds either lock.
#
# With 100 hotels, nearly all bookings succeed. With one hotel, the length of a transaction limits the rate of
# successful bookings, and Beldi's transactions take longer than BokiFlow's. `--details` shows successful
# bookings as the operation `booking`.
name: workflow-conflicts
summary: Lock contention in BokiFlow and Beldi when bookings choose among 100 hotels or one
system: nightcore-boki
application: apps/travel.yaml
warmup: 500ms
duration: 5s
cluster: { nodes: 4, coresPerNode: 8 }
log: { storages: 3, sequencers: 3 }
boki: { engineCache: on }
workload:
  - { name: travellers, arrival: { poisson: { rate: 50/s } }, mix: bookings }
variants:
  - { name: "BokiFlow, any hotel" }
  - { name: "BokiFlow, one hotel", set: { variables: { hotel: 1 } } }
  - { name: "Beldi, any hotel", set: { workflows.library: beldi } }
  - { name: "Beldi, one hotel", set: { workflows.library: beldi, variables: { hotel: 1 } } }
expect:
  - request.failed = 0
