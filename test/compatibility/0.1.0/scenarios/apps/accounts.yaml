name: accounts
summary: Accounts of a user's own on the shared log
variables:
  account: { whole: [1, 100] }
  book: { whole: [1, 4] }
logBook: book
functions:
  Account:
    language: go
    minWorkers: 8
    methods:
      Deposit:
        steps:
          - log: { operation: append, tag: account, size: 512B }
          - log: { operation: setAuxData, at: appended, size: 64B }
          - call: Audit.Note
      Balance:
        steps:
          - log: { operation: readPrev, tag: account, at: tail }
          - log: { operation: readNext, tag: account, at: behindFound }
          - branch: { share: 10%, steps: [{ log: { operation: trim, tag: account, at: found } }] }
  Audit:
    language: cpp
    minWorkers: 8
    methods:
      Note:
        steps:
          - log: { operation: checkTail }
          - log: { operation: readNextBlock, at: start }
requests:
  deposit: { call: Account.Deposit }
  balance: { call: Account.Balance }
