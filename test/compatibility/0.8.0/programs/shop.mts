import { defineFunctions, TransactionAborted, workflow } from "bokisim/functions";

export default defineFunctions({
  order: workflow({
    says: "Takes an article out of the stock and charges for it, or does neither.",
    arguments: { article: 1 },
    *run(flow, { article }) {
      const isBought = yield* flow.transaction(function* () {
        const left = (yield* flow.read("stock", article)) as number;
        if (left === 0) throw new TransactionAborted();
        yield* flow.write("stock", article, left - 1);
        yield* flow.call("Money.Charge", 12);
        return true;
      });
      if (isBought) yield* flow.write("orders", flow.id, article);
    },
  }),
  charge: workflow({
    says: "Adds to what has been taken in.",
    *run(flow, _, amount) {
      yield* flow.change("till", "today", { add: { cents: amount as number } });
    },
  }),
});
