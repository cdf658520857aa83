# yaml-language-server: $schema=../application.schema.json
# HipsterShop (Online Boutique), as the authors of Nightcore ported it: 13 functions, nine in Go, three in Node.js and one in Python. Clients
# call the five of the front end directly; all calls are made one after the other. All workers of a Node.js or Python function share one
# thread.
#
# Sizes and work are read from the published port. Products and advertisements are stored as JSON, which is decoded into messages
# field by field: most of what the functions compute. The front end answers with JSON.
name: hipstershop
summary: A web shop; 13 functions in Go, Node.js and Python
variables:
  # What is in the session's cart: adds and checkouts are equally likely, so that each further item is half as likely.
  items: { geometric: 1 }
  categories: { integer: [1, 3] } # of a product
stores:
  productcatalog-redis: { kind: redis, machine: cache }
  cart-redis: { kind: redis, machine: cache }
  ad-redis: { kind: redis, machine: cache }
  mongodb: { kind: mongodb, machine: database }
functions:
  home: &go
    language: go
    minWorkers: 8
    maxWorkers: 32
    methods:
      Call:
        output: 4700B
        steps:
          - { work: { handler: 1, json: 20 } }
          - { call: Currency.GetSupportedCurrencies }
          - { call: ProductCatalog.ListProducts }
          - { call: Cart.GetCart }
          - { call: Ad.GetAds }
          - { work: { encode: 1700, jsonWrite: 4700 } }
  product:
    <<: *go
    methods:
      Call:
        output: 450B
        steps:
          - work: { handler: 1, json: 35 }
          - call: ProductCatalog.GetProduct
          - call: Currency.GetSupportedCurrencies
          - call: Cart.GetCart
          # All of them are taken out of their message; one is shown.
          - call: Ad.GetAdsOfCategories
          - work: { encode: [1400, categories], jsonWrite: 450 }
  viewCart:
    <<: *go
    methods:
      Call:
        output: 1300B
        steps:
          - work: { handler: 1, json: 20 }
          - call: Currency.GetSupportedCurrencies
          - call: Cart.GetCart
          - call: Recommendation.ListRecommendations
          - repeat: { times: 5, steps: [{ call: ProductCatalog.GetProduct }] }
          - call: Shipping.GetQuote
          - repeat: { times: items, steps: [{ call: ProductCatalog.GetProduct }] }
          - work: { jsonWrite: 1300 }
  addToCart:
    <<: *go
    methods:
      Call:
        steps:
          [{ work: { handler: 1, json: 55 } }, { call: ProductCatalog.GetProduct }, { call: Cart.AddItem }]
  checkout:
    <<: *go
    methods:
      Call:
        output: 450B
        steps:
          [{ work: { handler: 1, json: 310 } }, { call: Checkout.PlaceOrder }, { work: { jsonWrite: 450 } }]
  ProductCatalog:
    <<: *go
    methods:
      ListProducts:
        output: 1700B
        steps:
          - work: { handler: 1 }
          # Sixteen products with one command, which is as much to redis as five short ones. Each is decoded.
          - store: { to: productcatalog-redis, command: get, units: 5, request: 200B, reply: 3500B }
          - work: { jsonMessage: [16, 212], encode: 1700 }
      GetProduct:
        output: 106B
        steps:
          - { work: { handler: 1 } }
          - { store: { to: productcatalog-redis, command: get, reply: 220B } }
          - { work: { jsonMessage: 212 } }
  Shipping:
    <<: *go
    methods:
      GetQuote: { steps: [{ work: { handler: 1, logLine: 2 } }] }
      ShipOrder:
        steps:
          - { work: { handler: 1, logLine: 2 } }
          - { store: { to: mongodb, command: insert, request: 120B } }
  Checkout:
    <<: *go
    methods:
      PlaceOrder:
        output: 250B
        steps:
          - work: { handler: 1 }
          - call: Cart.GetCart
          - repeat: { times: items, steps: [{ call: ProductCatalog.GetProduct }, { call: Currency.Convert }] }
          - call: Shipping.GetQuote
          - call: Currency.Convert
          - call: Payment.Charge
          - call: Shipping.ShipOrder
          - call: Cart.EmptyCart
  Ad:
    <<: *go
    methods:
      GetAds:
        output: 70B
        steps:
          - work: { handler: 1 }
          # Twice a random key and then its list, of 40 ads on average, of which one is decoded. To redis, such a list is as much as six
          # short commands.
          - repeat:
              times: 2
              steps:
                - { store: { to: ad-redis, command: get } }
                - { store: { to: ad-redis, command: range, units: 6, reply: 2600B } }
                - { work: { encode: 2600, jsonMessage: 57 } }
      GetAdsOfCategories:
        output: [1400, categories]
        steps:
          - work: { handler: 1 }
          # Here all 40 of each list are decoded, and returned.
          - repeat:
              times: categories
              steps:
                - { store: { to: ad-redis, command: range, units: 6, reply: 2600B } }
                - { work: { encode: 2600, jsonMessage: [40, 57] } }
          - work: { encode: [1400, categories] }
  Cart: &node
    language: node
    minWorkers: 8
    maxWorkers: 32
    methods:
      GetCart:
        steps:
          - { work: { handler: 1 } }
          - { store: { to: cart-redis, command: range } }
          - { work: { json: [40, items] } }
      AddItem: { steps: [{ work: { handler: 1, json: 40 } }, { store: { to: cart-redis, command: add } }] }
      EmptyCart: { steps: [{ work: { handler: 1 } }, { store: { to: cart-redis, command: remove } }] }
  Currency:
    <<: *node
    methods:
      # A list of 33.
      GetSupportedCurrencies: { output: 165B, steps: [{ work: { handler: 1, encode: 165 } }] }
      Convert: { steps: [{ work: { handler: 1 } }] }
  Payment:
    <<: *node
    methods:
      Charge:
        steps:
          - { work: { handler: 1, logLine: 2 } }
          - { store: { to: mongodb, command: insert, request: 120B } }
  Recommendation:
    language: python
    minWorkers: 8
    maxWorkers: 32
    methods:
      ListRecommendations:
        steps: [{ work: { handler: 1 } }, { call: ProductCatalog.ListProducts }, { work: { encode: 1700 } }]
requests:
  home: { call: home.Call }
  product: { call: product.Call }
  viewCart: { call: viewCart.Call }
  addToCart: { call: addToCart.Call }
  checkout: { call: checkout.Call }
mixes:
  shoppers: { home: 30%, product: 30%, viewCart: 20%, addToCart: 10%, checkout: 10% }
