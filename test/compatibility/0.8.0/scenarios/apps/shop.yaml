name: shop
variables: { article: { whole: [1, 500] } }
stores: { tables: { kind: dynamodb, items: { stock: 500 } } }
functions:
  Shop: { language: go, methods: { Order: { steps: [{ run: { program: order, with: { article: article } } }] } } }
  Money: { language: go, methods: { Charge: { steps: [{ run: charge }] } } }
requests: { order: { call: Shop.Order } }
