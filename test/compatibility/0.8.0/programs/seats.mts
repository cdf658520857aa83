import { append, call, defineFunctions, readNext } from "bokisim/functions";

export default defineFunctions({
  reserve: {
    says: "Takes a seat, unless somebody has it.",
    arguments: { seat: 1 },
    *run({ seat }, { request }) {
      yield* append([seat], 100, request);
      const first = yield* readNext(seat, 0);
      return first?.record.value === request;
    },
  },
  book: {
    says: "Reserves a seat, and charges whoever got it.",
    *run() {
      const isMine = yield* call("Seats.Reserve");
      if (isMine) yield* call("Money.Charge");
    },
  },
});
