name: shop
stores:
  tables: { kind: dynamodb }
functions:
  Shop:
    language: go
    methods:
      Order: { steps: [{ run: { program: order, with: { item: 1 } } }] }
      Reward: { steps: [{ run: { program: reward, with: { points: 2 } } }] }
requests:
  order: { call: Shop.Order }
  reward: { call: Shop.Reward }
mixes:
  customers: { order: 30%, reward: 70% }
