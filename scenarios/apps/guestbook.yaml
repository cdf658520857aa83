# yaml-language-server: $schema=../application.schema.json
# A guestbook: most visitors read the newest notes, and some write one.
# A list such as `[8, words]` is a product: 8 times the variable `words`.
name: guestbook
summary: A guestbook with two functions, a cache and a database
variables:
  words: { integer: [10, 60] } # words in a note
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
          # Scans 6 characters and parses 8 bytes of JSON per word.
          - work: { regexScan: [6, words], json: [8, words] }
          - store: { to: notes, command: insert, request: [8, words] }
          - call: Feed.Add
  Feed:
    language: go
    minWorkers: 4
    methods:
      Add:
        steps:
          - work: { handler: 1 }
          - store: { to: newest, command: add }
      Read:
        output: 2KiB
        steps:
          - store: { to: newest, command: range, reply: 2KiB }
          # 5% of reads also query the database.
          - branch: { share: 5%, steps: [{ store: { to: notes, command: find, reply: 2KiB } }] }
requests:
  read: { call: Feed.Read }
  write: { call: { to: Notes.Write, input: [8, words] } }
mixes:
  visitors: { read: 90%, write: 10% }
