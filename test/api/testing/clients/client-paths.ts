/** Each way to reach a part of a client has the code that builds it, and the code that passes the part to `use`. */
export const PATHS = {
  field: [(part) => ({ part }), (client, use) => use(client.part)],
  getter: [
    (part) => ({
      get part() {
        return part;
      },
    }),
    (client, use) => use(client.part),
  ],
  callable: [(part) => Object.assign(() => {}, { part }), (client, use) => use(client.part)],
  list: [(part) => ({ parts: [part] }), (client, use) => use([...client.parts][0])],
  map: [(part) => ({ parts: new Map([["a", part]]) }), (client, use) => use(client.parts.get("a"))],
  method: [(part) => ({ open: () => part }), (client, use) => use(client.open())],
  connect: [(part) => ({ open: async () => part }), async (client, use) => use(await client.open())],
  pool: [(part) => ({ open: () => Promise.resolve(part) }), async (client, use) => use(await client.open())],
  self: [
    (part) => ({
      part,
      open() {
        return Promise.resolve(this);
      },
    }),
    async (client, use) => use((await client.open()).part),
  ],
  reference: [
    (part) => ({
      part,
      async find() {
        return { id: 1, ref: { client: this, path: () => "a/1" } };
      },
    }),
    async (client, use) => use((await client.find()).ref.client.part),
  ],
  disposable: [
    (part) => ({ open: async () => ({ part, async [Symbol.asyncDispose]() {}, [Symbol.dispose]() {} }) }),
    async (client, use) => {
      using session = await client.open();
      return await use(session.part);
    },
  ],
  batch: [(part) => ({ open: async () => [part] }), async (client, use) => use((await client.open())[0])],
  callback: [
    (part) => ({ run: async (body) => body(part) }),
    (client, use) => client.run(async (part) => use(part)),
  ],
  arrow: [
    (part) => ({ run: (body) => Promise.resolve(part).then(body) }),
    (client, use) => client.run((part) => use(part)),
  ],
  option: [
    (part) => ({ run: async ({ each }) => each({ part }) }),
    (client, use) => client.run({ each: async ({ part }) => use(part) }),
  ],
  iterator: [
    (part) => ({
      async *[Symbol.asyncIterator]() {
        yield part;
      },
    }),
    async (client, use) => {
      const results = [];
      for await (const part of client) results.push(await use(part));
      return results[0];
    },
  ],
};
