# yaml-language-server: $schema=./scenario.schema.json
#
# Functions that use BokiQueue, with and without the engines' cache.
#
# To pop a message, a function needs the queue's state. It reads the log backwards until it finds a record to
# which another function has attached that state as aux data. Engines hold aux data in their cache, so without
# a cache every pop replays the queue from its beginning.
name: queue-in-functions
summary: BokiQueue in functions, with and without the cache that holds its aux data
system: nightcore-boki
application: apps/mail.yaml
warmup: 300ms
duration: 1s
check: on
workload:
  - { name: people, arrival: { poisson: { rate: 500/s } }, mix: people }
variants:
  - { name: cache, set: { boki.engineCache: on } }
  - { name: no cache, set: { boki.engineCache: off } }
expect:
  - request.failed = 0
