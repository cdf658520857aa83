/**
 * The oracle for async functions: their operations on plain data, on Node's own event loop. It is written from the
 * guides and imports nothing from bokisim.
 */

const copy = structuredClone;

export function memoryCluster(functions) {
  const logs = new Map();
  const documents = new Map();
  const writeCounts = new Map();
  const queues = new Map();
  const tables = new Map();
  const running = [];
  let nextSeqnum = 1;

  const at = (map, key, empty) => map.get(key) ?? map.set(key, empty).get(key);
  const entryOf = (value) => ({ seqnum: nextSeqnum++, record: { value } });

  function change(object, changes) {
    const document = at(documents, object, {});
    writeCounts.set(object, (writeCounts.get(object) ?? 0) + 1);
    return changes.map(({ change: kind, path, value, by }) => {
      const before = document[path] ?? 0;
      if (kind === "delete") delete document[path];
      else document[path] = kind === "add" ? before + by : copy(value);
      return kind === "add" ? before : undefined;
    });
  }

  function ask(_store, command, { table, key, sort, set, add = {}, when = [] }) {
    const items = at(tables, table, new Map());
    const name = sort === undefined ? key : `${key}/${sort}`;
    if (command === "get") return items.get(name);
    if (command === "delete") return items.delete(name);
    const item = { ...items.get(name) };
    if (when.some(({ attribute }) => attribute in item)) return false;
    for (const [attribute, amount] of Object.entries(add)) item[attribute] = (item[attribute] ?? 0) + amount;
    items.set(name, { ...item, ...set });
    return true;
  }

  function call(name, input) {
    let hasReturned = false;
    /** The reply arrives in a later task, and never if the function has returned by then. */
    const reply = (outcome) =>
      new Promise((resolve) => {
        const deliver = () => setImmediate(() => hasReturned || resolve(outcome));
        outcome.then(deliver, deliver);
      });
    const remote =
      (effect) =>
      (...given) =>
        reply(Promise.resolve(copy(effect(...copy(given)))));
    const readerOf = (frozen) => ({ get: remote((object) => frozen.get(object) ?? {}) });
    const cache = new Map();
    const refresh = (object) => cache.set(object, copy(documents.get(object) ?? {})).get(object);

    const objects = {
      get: remote((object) => cache.get(object) ?? refresh(object)),
      refresh: remote(refresh),
      write: remote((object, ...changes) => {
        const results = change(object, changes);
        refresh(object);
        return results;
      }),
      snapshot: () => reply(Promise.resolve(readerOf(copy(documents)))),
      begin() {
        const counts = copy(writeCounts);
        const writes = [];
        const commit = remote(() => {
          if (writes.some(([object]) => counts.get(object) !== writeCounts.get(object))) return false;
          for (const [object, changes] of writes) change(object, changes);
          return true;
        });
        const write = (object, ...changes) => void writes.push([object, changes]);
        return reply(
          Promise.resolve({ ...readerOf(copy(documents)), write, commit, abort: remote(() => {}) }),
        );
      },
    };

    const context = {
      objects,
      ask: remote(ask),
      call: (...given) => reply(call(...given)),
      callAsync: remote((...given) => void call(...given)),
      append: remote((tags, _bytes, value) => {
        const entry = entryOf(value);
        for (const tag of tags) at(logs, tag, []).push(entry);
        return entry.seqnum;
      }),
      readNext: remote((tag, from) => at(logs, tag, []).find(({ seqnum }) => seqnum >= from)),
      readNextBlock: () => new Promise(() => {}),
      checkTail: remote((tag) => at(logs, tag, []).at(-1)),
      trim: remote((tag, below) => {
        const kept = at(logs, tag, []).filter(({ seqnum }) => seqnum >= below);
        logs.set(tag, kept);
      }),
      push: remote(({ queue }, _bytes, value) => at(queues, queue, []).push(entryOf(value))),
      pop: remote(({ queue }) => ({ popped: at(queues, queue, []).shift() })),
      takeLeased: remote(({ queue }) => {
        const entry = at(queues, queue, []).find(({ isLeased }) => !isLeased);
        if (entry === undefined) return {};
        entry.isLeased = true;
        return { taken: { entry, take: entry.seqnum } };
      }),
      confirm: remote(({ queue }, _view, take) => {
        const kept = queues.get(queue).filter(({ seqnum }) => seqnum !== take);
        queues.set(queue, kept);
        return true;
      }),
      vacuum: remote(() => {}),
      vacuumLeased: remote(() => {}),
      openQueue: remote((tag) => tag),
      pushTo: remote((tag, _bytes, value) => {
        at(queues, tag, []).push(entryOf(value));
        return tag;
      }),
      popFrom: remote((tag) => ({ popped: at(queues, tag, []).shift() })),
    };

    const sent = copy(input);
    const result = new Promise((resolve) => setImmediate(() => resolve(functions[name](context, sent))))
      .finally(() => {
        hasReturned = true;
      })
      .then(copy);
    running.push(result.catch(() => {}));
    return result;
  }

  return {
    call,
    async settle() {
      while (running.length > 0) await running.pop();
    },
    log: (tag) => at(logs, tag, []).map(({ record }) => record),
    object: (name) => documents.get(name) ?? {},
    queue: (tags) => at(queues, tags.queue ?? tags, []).map(({ record }) => record.value),
    table: (name) => Object.fromEntries(tables.get(name) ?? []),
  };
}
