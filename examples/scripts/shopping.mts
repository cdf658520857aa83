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

type Request =
  { readonly kind: "price"; readonly item: string } | { readonly kind: "discount"; readonly of: number };
type Message = Request | { readonly kind: "reply"; readonly value: number };

/** Makes two requests. The second depends on the reply to the first. */
function* buy({ item }: { readonly item: string }): Generator<Request, number, number> {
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
    advance(state, startProgram(buy, state.run, out.programs), out);
    return state;
  },
  receive(state, _from, message, out) {
    if (message.kind === "reply")
      advance(state, resumeProgram(buy, state.run, message.value, out.programs), out);
  },
  timeout() {},
};

function advance(state: Buyer, progress: Progress<Request, number>, out: Effects<Message>): void {
  if (progress.done) state.paid = progress.answer;
  else out.send(state.shop, progress.request);
}

const shop: Machine<undefined, object, Message> = {
  start: () => ({}),
  receive(_state, from, message, out) {
    if (message.kind === "price") out.send(from, { kind: "reply", value: 10 * message.item.length });
    if (message.kind === "discount") out.send(from, { kind: "reply", value: message.of / 10 });
  },
  timeout() {},
};

const simulation = new Simulation({
  seed: 1,
  mode: "checked",
  routing: () => ({ name: "lan", latency: { kind: "constant", value: 50_000 }, connections: 1 }),
});
const shopAddress = simulation.addProcess({ name: "shop", role: "shop", machine: shop, config: undefined });
const buyerAddress = simulation.addProcess({
  name: "buyer",
  role: "buyer",
  machine: buyer,
  config: shopAddress,
});
simulation.start();
simulation.run(SECOND);
console.log(simulation.stateOf(buyerAddress));

// Prints:
// {
//   shop: 0,
//   run: { id: 0, args: { item: 'tea' }, results: [ 30, 3 ] },
//   paid: 27
// }
