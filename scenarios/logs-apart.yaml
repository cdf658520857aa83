# yaml-language-server: $schema=./scenario.schema.json
#
# How does network distance affect append latency? The sweep, labelled `way`, sets the one-way delay.
#
# An append pays that delay once per network hop: two hops in Erwin, four in Raft, seven in Scalog and eight
# in CORFU. Across zones, the hops account for nearly all of the latency. This command shows where the rest
# goes:
#
#     npx bokisim explain logs-apart --op append --variant "CORFU, way=100us"
#
# These models are not calibrated. Use them to compare designs, not implementations (docs/results/studies.md).
name: logs-apart
summary: Append latency of four uncalibrated shared logs within a rack, within a zone and across zones
system: corfu
seed: 1
duration: 300ms
warmup: 100ms

workload:
  - name: writers
    arrival: { poisson: { rate: 2k/s } }
    mix: { append: 100% }

variants:
  - name: CORFU
  - { name: Scalog, set: { system: scalog, settings: { durable: on } } }
  - { name: Raft, set: { system: raft, settings: { durable: on } } }
  - { name: Erwin, set: { system: erwin, settings: { durable: on } } }
sweep:
  path: network.latency
  label: way
  values: [30us, 100us, 500us]
