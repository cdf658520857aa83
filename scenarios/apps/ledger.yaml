# yaml-language-server: $schema=../application.schema.json
# A ledger on the shared log. A deposit appends a record with its account's tag, and then calls an audit
# function. A balance request reads backwards from the account's newest record.
name: ledger
summary: Deposits and account balances, stored in the shared log
variables:
  account: { integer: [1, 1000] }
  book: { integer: [1, 16] }
# Each request uses one of 16 LogBooks.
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
          # 20% of requests make a second read, at the position that the first one found.
          - branch:
              share: 20%
              steps:
                - log: { operation: readPrev, tag: account, at: found }
  Audit:
    language: go
    minWorkers: 16
    methods:
      Note:
        steps:
          - log: { operation: checkTail, tag: account }
          # Tag 2000 is the audit trail. Accounts use the tags 1 to 1000.
          - log: { operation: append, tag: 2000, size: 128B }
requests:
  deposit: { call: { to: Account.Deposit, input: 256B } }
  balance: { call: { to: Account.Balance, input: 64B } }
mixes:
  branch: { deposit: 40%, balance: 60% }
