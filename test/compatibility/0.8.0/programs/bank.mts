import { defineFunctions, openObjects } from "bokisim/functions";

export default defineFunctions({
  transfer: {
    says: "Moves money, unless there is too little of it. Returns whether it has.",
    arguments: { from: 1, to: 2, amount: 10 },
    *run({ from, to, amount }) {
      const objects = openObjects();
      for (let attempt = 0; attempt < 5; attempt++) {
        const transaction = yield* objects.begin();
        const balance = yield* transaction.get(`account:${from}`, "balance");
        if (Number(balance ?? 0) - amount < -100) return false;
        transaction.write(`account:${from}`, { change: "add", path: "balance", by: -amount });
        transaction.write(`account:${to}`, { change: "add", path: "balance", by: amount });
        if (yield* transaction.commit()) return true;
      }
      return false;
    },
  },
});
