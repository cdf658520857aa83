name: theatre
variables:
  seat: { integer: [1, 400] }
functions:
  Front:
    language: go
    methods:
      Book:
        steps:
          - run: { program: book, with: { seat: seat } }
  Seats:
    language: go
    methods:
      Reserve:
        steps:
          - run: reserve
  Money:
    language: node
    methods:
      Charge:
        steps:
          - cpu: 300us
          - sleep: 5ms
requests:
  book: { call: Front.Book }
