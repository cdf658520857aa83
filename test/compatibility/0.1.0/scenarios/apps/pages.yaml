# A web site of a user's own: clients ask a web server, which calls functions.
name: pages
summary: Pages that are put together of parts
stores:
  parts: { kind: redis }
functions:
  Part:
    language: node
    methods:
      Bring:
        steps:
          - draw: { length: { whole: [1, 9] } }
          - store: { to: parts, command: pipeline, units: 3, arrivalOf: 2 }
          - ifLast: [{ call: { to: Page.Render, input: [100, length] } }]
  Page:
    language: python
    methods:
      Render: { steps: [{ work: { encode: 200 } }] }
requests:
  page:
    input: 512B
    web: [{ parallel: [[{ call: Part.Bring }], [{ callAsync: Part.Bring }]] }]
