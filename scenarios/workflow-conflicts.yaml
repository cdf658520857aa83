# yaml-language-server: $schema=./scenario.schema.json
#
# What do locks cost when many want the same? A booking locks a hotel and a flight, and gives up if another one has either.
#
# Of 100 hotels each, nearly all bookings succeed: 55 a second on BokiFlow, 52 on Beldi. If all want the same hotel, 17 a second do on BokiFlow and 6 on Beldi,
# because a lock is held as long as a transaction takes, and Beldi's take three times as long. `--details` shows them as `booking`.
name: workflow-conflicts
summary: Bookings of trips when travellers want any of 100 hotels, or all the same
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
