import { defineStateMachine } from "bokisim/system";

export default defineStateMachine({
  name: "flights",
  summary: "Seats on ten flights",
  initial: () => ({ free: Array.from({ length: 10 }, () => 100) }),
  commands: {
    book: {
      description: "Book up to four seats. Returns whether they were available.",
      input: ({ choose }) => ({ flight: choose(10), seats: 1 + choose(4) }),
      apply({ free }, { flight, seats }: { flight: number; seats: number }) {
        if (free[flight]! < seats) return false;
        free[flight]! -= seats;
        return true;
      },
    },
  },
  queries: {
    free: {
      description: "Count the free seats of a flight.",
      input: ({ choose }) => choose(10),
      evaluate: ({ free }, flight: number) => free[flight],
    },
  },
});
