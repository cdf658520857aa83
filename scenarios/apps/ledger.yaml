# yaml-language-server: $schema=../application.schema.json
# A ledger on the shared log: a deposit appends a record with its account's tag and asks another function to note it; a balance is
# read backwards from the newest record of the account.
name: ledger
summary: Deposits and balances of accounts, kept in the shared log
variables:
  account: { integer: [1, 1000] }
  book: { integer: [1, 16] }
logBook: book
functions:
  Account:
    language: go
    minWorkers: 16
    methods:
      Deposit:
        steps:
          - work: { handler: 1 }
          - log: { operation: append, tag: account, size: 512B }
          - call: { to: Audit.Note, input: 128B }
      Balance:
        output: 256B
        steps:
          - work: { handler: 1 }
          - log: { operation: readPrev, tag: account, at: tail }
          - branch: { share: 20%, steps: [{ log: { operation: readPrev, tag: account, at: found } }] }
  Audit:
    language: go
    minWorkers: 16
    methods:
      Note:
        steps:
          - log: { operation: checkTail, tag: account }
          - log: { operation: append, tag: 2000, size: 128B }
requests:
  deposit: { call: { to: Account.Deposit, input: 256B } }
  balance: { call: { to: Account.Balance, input: 64B } }
mixes:
  branch: { deposit: 40%, balance: 60% }
