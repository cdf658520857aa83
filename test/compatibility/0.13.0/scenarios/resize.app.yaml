name: resize
functions:
  resize: { language: go, memory: 256MiB, methods: { Run: { steps: [{ cpu: 50ms }] } } }
requests:
  resize: { call: resize.Run }
