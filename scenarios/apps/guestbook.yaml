# yaml-language-server: $schema=../application.schema.json
# A guestbook: visitors read the newest notes, and now and then one leaves a note of its own.
name: guestbook
summary: Notes and their readers; the smallest application that has everything
variables:
  words: { integer: [10, 60] } # of a note
stores:
  notes: { kind: mongodb, machine: database }
  newest: { kind: redis, machine: cache }
functions:
  Notes:
    language: cpp
    minWorkers: 4
    methods:
      Write:
        steps:
          - work: { regexScan: [6, words], json: [8, words] }
          - store: { to: notes, command: insert, request: [8, words] }
          - call: Feed.Add
  Feed:
    language: go
    minWorkers: 4
    methods:
      Add: { steps: [{ work: { handler: 1 } }, { store: { to: newest, command: add } }] }
      Read:
        output: 2KiB
        steps:
          - store: { to: newest, command: range, reply: 2KiB }
          - branch: { share: 5%, steps: [{ store: { to: notes, command: find, reply: 2KiB } }] }
requests:
  read: { call: Feed.Read }
  write: { call: { to: Notes.Write, input: [8, words] } }
mixes:
  visitors: { read: 90%, write: 10% }
