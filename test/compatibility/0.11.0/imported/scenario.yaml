# yaml-language-server: $schema=../node_modules/bokisim/scenarios/scenario.schema.json
# Runs the application that was imported from 12 traces, at a load so low that requests rarely queue.
name: imported
# Services call each other directly. For cold starts, choose lambda, openfaas or nightcore and add `instances`.
system: rpc
application: app.yaml
# 1 adds the recorded time between caller and callee, and 0 leaves only the system's own overhead.
variables: { transport: 1 }
# The recorded times already include hyperthreading and CPU noise, so the model does not add them again.
cluster: { siblingSlowdown: 1, neighbourNoise: 0 }
network: { cpuJitter: 1 }
warmup: 1s
duration: 2000s
replications: 1
workload:
  - name: users
    # The rate is assumed, because sampling hides the real one. The traces arrived at 0.01/s over 1090s.
    arrival: { poisson: { rate: 2/s } }
