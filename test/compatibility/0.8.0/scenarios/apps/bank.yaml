name: bank
variables: { from: { whole: [1, 1000] }, to: { whole: [1, 1000] } }
functions:
  Bank: { language: go, methods: { Transfer: { steps: [{ run: { program: transfer, with: { from: from, to: to } } }] } } }
requests: { transfer: { call: Bank.Transfer } }
