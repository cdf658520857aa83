# yaml-language-server: $schema=../application.schema.json
# Transfers between a fixed number of accounts, which are objects of BokiStore.
name: accounts
summary: Transfers between accounts on BokiStore
variables:
  accounts: 200 # number of accounts
functions:
  Bank:
    language: go
    minWorkers: 8
    methods:
      Transfer:
        steps:
          - run: { program: accounts.transfer, with: { accounts: accounts } }
requests:
  transfer: { call: Bank.Transfer }
mixes:
  transfers: { transfer: 100% }
