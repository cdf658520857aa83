# yaml-language-server: $schema=./scenario.schema.json
#
# What does it cost to replicate a key-value store through a shared log? The baseline is a Raft group that
# clients contact directly. In the other variants, a client contacts one of three servers, which appends the
# command to the log and replays the log up to that command.
#
# Every log runs with its default settings and acknowledges a record once it is on disk. On Boki, each server
# is a function on an engine's host, and a linearizable read costs an append.
#
# The models of Raft, CORFU, Scalog and Erwin are not calibrated against measurements. They use Boki's costs
# per message, so their results compare protocols and do not predict the latency of an implementation.
name: replicated-update
summary: A key-value store on each shared log and on Raft alone; only Boki is calibrated
system: replicated-kv
seed: 1
duration: 1s
warmup: 300ms
replications: 2

workload:
  - { name: users, arrival: { poisson: { rate: 2k/s } }, mix: { put: 50%, get: 50% } }

variants:
  - name: three replicas
    set: { system: raft, settings: { durable: on }, workload.users.mix: { append: 50%, tail: 50% } }
  - { name: on Raft, set: { settings.log: raft } }
  - { name: on CORFU, set: { settings.log: corfu } }
  - { name: on Scalog, set: { settings.log: scalog } }
  - { name: on Erwin, set: { settings.log: erwin } }
  - { name: on Boki, set: { settings.log: boki } }
