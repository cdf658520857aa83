import { defineStateMachine } from "bokisim/system";

export default defineStateMachine({
  name: "flights",
  summary: "Seats of ten flights",
  initial: () => ({ free: Array.from({ length: 10 }, () => 100) }),
  commands: {
    book: {
      says: "Book up to four seats of a flight, if there are so many. Says whether there were.",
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
      says: "How many seats of a flight are free?",
      input: ({ choose }) => choose(10),
      answer: ({ free }, flight: number) => free[flight],
    },
  },
});
