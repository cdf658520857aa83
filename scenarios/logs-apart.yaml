# yaml-language-server: $schema=./scenario.schema.json
#
# What does distance do to a log? An append takes as many times the way from one machine to another as its protocol has hops: two in Erwin, four in Raft,
# seven in Scalog, eight in CORFU. At half a millisecond, as between zones, that is nearly all of its latency.
#
# Where does the rest go? `npx bokisim explain logs-apart --op append --variant "CORFU, way=100us"` says it: to three writes to disk, one after the other.
#
# These models are not calibrated. Use them to compare designs, not implementations (docs/results/studies.md).
name: logs-apart
summary: "Latency of appends to four shared logs on one rack, in one zone, and across zones"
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
