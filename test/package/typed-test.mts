// The package's tests compile this file. Each expected error shows that a type is inferred, and is not `any`.
import { defineFunctions, append as generatorAppend } from "bokisim/functions";
import { historyOf, MODELS } from "bokisim/histories";
import {
  type Context,
  checkEveryFault,
  external,
  type Flow,
  NOTHING_LEASED,
  runOnce,
  workflow,
} from "bokisim/testing";

const order = workflow(async (flow, { id, cents }: { id: string; cents: number }) => {
  const [stock = 0, other = 0] = await Promise.all([flow.read("stock", id), flow.read<number>("stock", 2)]);
  await flow.write("orders", id, cents + stock + other);
  return (await flow.transaction(async () => cents > 0)) ?? false;
});
const payments = external("payments", () => ({ charge: async (cents: number) => ({ cents }) }));
export const pay = workflow(async (flow) => {
  // @ts-expect-error: the amount is a number.
  await payments.charge("1");
  // @ts-expect-error: the result has a number.
  const receipt: { cents: string } = await flow.step(() => payments.charge(1));
  return receipt;
});
export const annotated = workflow((flow: Flow) => flow.step(() => Date.now()));
const sweep = workflow(async (flow) => (await flow.scan<string>("orders")).length);

async function take(
  { takeLeased, confirm, readNext, objects, now, measured }: Context,
  tag: number,
): Promise<string> {
  const tags = { queue: tag, pushes: tag + 1 };
  const { view, taken } = await takeLeased(tags, NOTHING_LEASED);
  if (taken) await confirm(tags, view, taken.take);
  await measured("take", await now());
  const { name } = await (await objects.begin()).get("user");
  return taken?.entry.record.value.text ?? (await readNext(tag, 0))?.record.value.text ?? name;
}

export default defineFunctions({
  order,
  take,
  async inline({ append }, text: string) {
    // @ts-expect-error: tags are numbers.
    await append([text], 1);
  },
  generator: {
    description: "Appends.",
    arguments: { tag: 1 },
    *run({ tag }) {
      yield* generatorAppend([tag], 1);
    },
  },
});

export const length: Promise<number> = runOnce({ order, sweep, take }, async (cluster) => {
  const isPaid: boolean = await cluster.call("order", { id: "a", cents: 1 });
  // @ts-expect-error: the result is a number.
  const count: string = await cluster.call("sweep");
  // @ts-expect-error: a field is missing.
  await cluster.call("order", { id: "a" });
  // @ts-expect-error: the input is missing.
  await cluster.call("order");
  // @ts-expect-error: the input is a number.
  await cluster.call("take", "1");
  // @ts-expect-error: there is no such function.
  await cluster.call("orders");
  // @ts-expect-error: a time needs a unit.
  await cluster.sleep(5);
  cluster.inject({ crash: "primary", for: "1s" });
  historyOf(cluster.history, MODELS.register);
  return [isPaid, count, await cluster.call("take", 1)].length;
});

export const coverage = checkEveryFault(
  {
    double: async ({ append }, number: number) => (await append([1], 1)) && 2 * number,
    async ping() {
      return "pong";
    },
  },
  async (cluster) => {
    // @ts-expect-error: the result is a number.
    const text: string = await cluster.call("double", 2);
    return text + (await cluster.call("ping")).toUpperCase();
  },
);
