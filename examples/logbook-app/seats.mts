import { type Context, defineFunctions } from "bokisim/functions";

/** Reserves a seat. Returns false if it is already taken. */
export async function reserve({ append, readNext }: Context, { seat }: { seat: number }) {
  const buyer = crypto.randomUUID();
  await append([seat], 100, buyer); // the tags, the size in bytes and the value
  const first = await readNext(seat, 0);
  return first?.record.value === buyer;
}

/** Reserves a seat, and charges the buyer if that succeeded. */
async function book({ call }: Context, { seat }: { seat: number }) {
  const reserved = await call<boolean>("Seats.Reserve", { seat });
  if (reserved) await call("Money.Charge");
}

export default defineFunctions({ reserve, book });
