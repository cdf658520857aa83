import {
  type Address,
  type Effects,
  type Machine,
  type ProgramRun,
  type Progress,
  resumeProgram,
  SECOND,
  Simulation,
  startProgram,
} from "bokisim/kernel";

type Question = { readonly kind: "price"; readonly item: string } | { readonly kind: "discount"; readonly of: number };
type Message = Question | { readonly kind: "answer"; readonly value: number };

/** Two questions, the second of which needs the answer to the first. */
function* buy({ item }: { readonly item: string }): Generator<Question, number, number> {
  const price = yield { kind: "price", item };
  const discount = yield { kind: "discount", of: price };
  return price - discount;
}

interface Buyer {
  readonly shop: Address;
  readonly run: ProgramRun<{ readonly item: string }, number>;
  paid?: number;
}

const buyer: Machine<Address, Buyer, Message> = {
  start(shop, out) {
    const state: Buyer = { shop, run: { id: 0, args: { item: "tea" }, results: [] } };
    goOn(state, startProgram(buy, state.run, out.programs), out);
    return state;
  },
  receive(state, _from, message, out) {
    if (message.kind === "answer") goOn(state, resumeProgram(buy, state.run, message.value, out.programs), out);
  },
  timeout() {},
};

function goOn(state: Buyer, progress: Progress<Question, number>, out: Effects<Message>): void {
  if (progress.done) state.paid = progress.answer;
  else out.send(state.shop, progress.request);
}

const shop: Machine<undefined, object, Message> = {
  start: () => ({}),
  receive(_state, from, message, out) {
    if (message.kind === "price") out.send(from, { kind: "answer", value: 10 * message.item.length });
    if (message.kind === "discount") out.send(from, { kind: "answer", value: message.of / 10 });
  },
  timeout() {},
};

const simulation = new Simulation({
  seed: 1,
  mode: "checked",
  routing: () => ({ name: "lan", latency: { kind: "constant", value: 50_000 }, connections: 1 }),
});
const selling = simulation.addProcess({ name: "shop", role: "shop", machine: shop, config: undefined });
const buying = simulation.addProcess({ name: "buyer", role: "buyer", machine: buyer, config: selling });
simulation.start();
simulation.run(SECOND);
console.log(simulation.stateOf(buying));
