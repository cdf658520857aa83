/** The microbenchmark of the BokiFlow experiments: a workflow that times each of its basic operations. */

import { MILLISECOND } from "../../sim/units.ts";
import { measured, now, sleep } from "../boki/client/log-api.ts";
import type { CallOf } from "../functions/call.ts";
import type { FunctionSteps } from "../functions/requests.ts";
import { createChain } from "../libraries/workflows/daal.ts";
import { dynamoClient } from "../libraries/workflows/items.ts";
import { workflow } from "../libraries/workflows/workflow.ts";

function* timed(operation: string, steps: FunctionSteps<unknown>): FunctionSteps<void> {
  const begunNanos = yield* now();
  yield* steps;
  yield* measured(operation, begunNanos);
}

const SHARED = { table: "items", key: "shared" };

export const WORKFLOW_OPERATIONS = {
  "operations.measure": workflow({
    description:
      "Creates an item. Then times a read, a write and a conditional write of it, and a call of `Callee.Run`.",
    measures: ["read", "write", "condWrite", "invoke"],
    *run(flow) {
      // Each instance has a separate item, so that none contend. The first write is not timed, because Beldi
      // needs an extra update to create an item.
      yield* flow.write("items", flow.id, 0);
      yield* timed("read", flow.read("items", flow.id));
      yield* timed("write", flow.write("items", flow.id, 1));
      yield* timed("condWrite", flow.write("items", flow.id, 2, { is: "equal", value: 1 }));
      yield* timed("invoke", flow.call("Callee.Run"));
    },
  }),
  "operations.prepare": {
    description: "On Beldi, creates the item of `operations.measureShared` as a chain of `rows` rows.",
    arguments: { rows: 20 },
    *run({ rows }: { readonly rows: number }, { workflows, store }: CallOf) {
      if (workflows.library === "beldi") yield* createChain(dynamoClient(store), SHARED, rows, workflows);
    },
  },
  "operations.measureShared": workflow({
    description:
      "Times a write, a conditional write and a read of one item that all calls share, and a call of `Callee.Run`.",
    measures: ["read", "write", "condWrite", "invoke"],
    *run(flow) {
      const { table, key } = SHARED;
      // Every write stores the same value, so the condition holds even if calls overlap.
      yield* timed("write", flow.write(table, key, 1));
      yield* timed("condWrite", flow.write(table, key, 1, { is: "equal", value: 1 }));
      yield* timed("read", flow.read(table, key));
      yield* timed("invoke", flow.call("Callee.Run"));
    },
  }),
  "operations.readWrite": workflow({
    description:
      "Accesses the ten keys after `first` in the table `items`, and sleeps for 5 ms after each. The first `reads` accesses are reads, and the others write 256 bytes.",
    arguments: { reads: 5, first: 0 },
    *run(flow, { reads, first }) {
      for (let i = 0; i < 10; i++) {
        const key = Math.floor(first) + 1 + i;
        if (i < reads) yield* flow.read("items", key);
        else yield* flow.write("items", key, "x".repeat(256));
        yield* sleep(5 * MILLISECOND);
      }
    },
  }),
  "operations.noop": workflow({
    description: "Returns immediately, so that a call to it costs only the workflow library's overhead.",
    *run() {},
  }),
};
