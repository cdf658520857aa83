# Each call holds a worker for 100 ms, so the size of the worker pools limits the throughput.
name: thumbnails
functions:
  resize: { language: go, methods: { run: { steps: [{ cpu: 1ms }, { sleep: 100ms }] } } }
requests: { resize: { call: resize.run } }
mixes: { users: { resize: 100% } }
