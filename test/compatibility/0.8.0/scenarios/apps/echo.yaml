name: echo
functions:
  Echo: { language: cpp, methods: { Run: { output: 100B, steps: [{ cpu: 50us }] } } }
requests: { echo: { call: { to: Echo.Run, input: 100B } } }
