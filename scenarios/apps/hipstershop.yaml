# yaml-language-server: $schema=../application.schema.json
# HipsterShop (Online Boutique), as Nightcore's authors ported it. Nine functions are in Go, three in Node.js
# and one in Python. Clients call the five front-end functions directly, and all nested calls are sequential.
# All workers of a Node.js or Python function share one thread.
#
# Sizes and amounts of work were read from the published port. Most CPU time goes into decoding products and
# advertisements, which are stored as JSON, into Protocol Buffers messages. The front end responds with JSON.
#
# The amounts of `json`, `jsonMessage`, `jsonWrite` and `encode` are bytes, and a list such as `[16, 212]` is
# a product. docs/reference/application-fields.md lists all kinds of work.
name: hipstershop
summary: A web shop; 13 functions in Go, Node.js and Python
variables:
  # Items in the session's cart. Adds and checkouts are equally likely, so each further item is half as
  # likely.
  items: { geometric: 1 }
  categories: { integer: [1, 3] } # categories of a product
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
          - work: { handler: 1, json: 20 }
          - call: Currency.GetSupportedCurrencies
          - call: ProductCatalog.ListProducts
          - call: Cart.GetCart
          - call: Ad.GetAds
          - work: { encode: 1700, jsonWrite: 4700 }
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
          # Decodes the ads of all categories (1,400 bytes each), although the page shows only one.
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
          # Fetches the five recommended products.
          - repeat:
              times: 5
              steps:
                - call: ProductCatalog.GetProduct
          - call: Shipping.GetQuote
          - repeat:
              times: items
              steps:
                - call: ProductCatalog.GetProduct
          - work: { jsonWrite: 1300 }
  addToCart:
    <<: *go
    methods:
      Call:
        steps:
          - work: { handler: 1, json: 55 }
          - call: ProductCatalog.GetProduct
          - call: Cart.AddItem
  checkout:
    <<: *go
    methods:
      Call:
        output: 450B
        steps:
          - work: { handler: 1, json: 310 }
          - call: Checkout.PlaceOrder
          - work: { jsonWrite: 450 }
  ProductCatalog:
    <<: *go
    methods:
      ListProducts:
        output: 1700B
        steps:
          - work: { handler: 1 }
          # One command fetches 16 products of 212 bytes. It costs Redis as much as five short commands.
          - store: { to: productcatalog-redis, command: get, units: 5, request: 200B, reply: 3500B }
          - work: { jsonMessage: [16, 212], encode: 1700 }
      GetProduct:
        output: 106B
        steps:
          - work: { handler: 1 }
          - store: { to: productcatalog-redis, command: get, reply: 220B }
          - work: { jsonMessage: 212 }
  Shipping:
    <<: *go
    methods:
      GetQuote:
        steps:
          - work: { handler: 1, logLine: 2 }
      ShipOrder:
        steps:
          - work: { handler: 1, logLine: 2 }
          - store: { to: mongodb, command: insert, request: 120B }
  Checkout:
    <<: *go
    methods:
      PlaceOrder:
        output: 250B
        steps:
          - work: { handler: 1 }
          - call: Cart.GetCart
          - repeat:
              times: items
              steps:
                - call: ProductCatalog.GetProduct
                - call: Currency.Convert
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
          # Picks a random key, fetches its list (40 ads on average) and decodes one ad of 57 bytes. Fetching
          # a list costs Redis as much as six short commands.
          - repeat:
              times: 2
              steps:
                - store: { to: ad-redis, command: get }
                - store: { to: ad-redis, command: range, units: 6, reply: 2600B }
                - work: { encode: 2600, jsonMessage: 57 }
      GetAdsOfCategories:
        output: [1400, categories]
        steps:
          - work: { handler: 1 }
          # Decodes and returns all 40 ads of each list.
          - repeat:
              times: categories
              steps:
                - store: { to: ad-redis, command: range, units: 6, reply: 2600B }
                - work: { encode: 2600, jsonMessage: [40, 57] }
          - work: { encode: [1400, categories] }
  Cart: &node
    language: node
    minWorkers: 8
    maxWorkers: 32
    methods:
      GetCart:
        steps:
          - work: { handler: 1 }
          - store: { to: cart-redis, command: range }
          # 40 bytes per item.
          - work: { json: [40, items] }
      AddItem:
        steps:
          - work: { handler: 1, json: 40 }
          - store: { to: cart-redis, command: add }
      EmptyCart:
        steps:
          - work: { handler: 1 }
          - store: { to: cart-redis, command: remove }
  Currency:
    <<: *node
    methods:
      # Returns 33 currency codes.
      GetSupportedCurrencies:
        output: 165B
        steps:
          - work: { handler: 1, encode: 165 }
      Convert:
        steps:
          - work: { handler: 1 }
  Payment:
    <<: *node
    methods:
      Charge:
        steps:
          - work: { handler: 1, logLine: 2 }
          - store: { to: mongodb, command: insert, request: 120B }
  Recommendation:
    language: python
    minWorkers: 8
    maxWorkers: 32
    methods:
      ListRecommendations:
        steps:
          - work: { handler: 1 }
          - call: ProductCatalog.ListProducts
          - work: { encode: 1700 }
requests:
  home: { call: home.Call }
  product: { call: product.Call }
  viewCart: { call: viewCart.Call }
  addToCart: { call: addToCart.Call }
  checkout: { call: checkout.Call }
mixes:
  shoppers: { home: 30%, product: 30%, viewCart: 20%, addToCart: 10%, checkout: 10% }
