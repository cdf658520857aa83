/** A missing `yield*` is reported as an error. */

import { expect, test } from "vitest";
import { checkYields, withYieldCheck } from "../../../models/system/user-code/missing-yield.ts";

type Steps<Value> = Generator<string, Value, number>;

const { read, write, begin } = withYieldCheck({
  *read(): Steps<number> {
    return yield "read";
  },
  *write(_value: number): Steps<void> {
    yield "write";
  },
  *begin(): Steps<{ note(): void; commit(): Steps<boolean> }> {
    yield "begin";
    return {
      note: () => undefined,
      *commit() {
        return (yield "commit") > 0;
      },
    };
  },
});

function ran(program: () => Steps<unknown>): unknown {
  const steps = checkYields("the sale", program);
  for (let step = steps.next(7); ; step = steps.next(7)) if (step.done) return step.value;
}

test("the error names the call that has no effect", () => {
  const forgetful = function* (): Steps<void> {
    write(yield* read());
  };
  expect(() => ran(forgetful)).toThrow('the sale calls write(...) without "yield*"');
});

test("the error points at the line", () => {
  const forgetful = function* (): Steps<void> {
    const found = yield* read();
    write(found);
    yield* write(found);
  };
  const line = /forgetful .*missing-yield\.test\.ts\S*:\d+/;
  let error = new Error();
  try {
    ran(forgetful);
  } catch (thrown) {
    error = thrown as Error;
  }
  expect(error.stack).toMatch(line);
});

test("methods of a transaction are checked too", () => {
  const forgetful = function* (): Steps<boolean> {
    const transaction = yield* begin();
    transaction.note();
    return transaction.commit() !== undefined;
  };
  expect(() => ran(forgetful)).toThrow("commit(...)");
});

test("a generator that is started later is accepted", () => {
  const patient = function* (): Steps<number> {
    const later = read();
    yield* write(2);
    return yield* later;
  };
  expect(ran(patient)).toBe(7);
});

test("a concurrent program's missing yield is not blamed on a correct one", () => {
  const forgetful = checkYields("the sale", function* (): Steps<void> {
    write(yield* read());
  });
  const careful = checkYields("the other", function* (): Steps<number> {
    return (yield* read()) + (yield* read());
  });
  forgetful.next();
  careful.next();
  expect(() => forgetful.next(1)).toThrow("the sale");
  careful.next(1);
  expect(careful.next(2)).toEqual({ done: true, value: 3 });
});

test("generators may start in any order, and the oldest unstarted one is named", () => {
  const forgetful = function* (): Steps<void> {
    const first = read();
    write(1);
    const third = read();
    begin();
    yield* first;
    yield* third;
  };
  expect(() => ran(forgetful)).toThrow("calls write(...)");
});

test("a tracked generator behaves like the generator that it wraps", () => {
  const functions = {
    *guarded(): Generator<string, string, unknown> {
      try {
        yield "first";
      } catch (error) {
        yield `caught ${error}`;
      } finally {
        yield "cleanup";
      }
      return "end";
    },
  };
  const observe = ({ guarded }: typeof functions): unknown[] => {
    const steps = guarded();
    const tag = Object.prototype.toString.call(steps);
    return [tag, steps.next(), steps.throw("up"), steps.return("early"), steps.next(), [...guarded()]];
  };
  // biome-ignore lint/correctness/useYield: the program drives its generators by hand.
  const tracked = ran(function* () {
    return observe(withYieldCheck(functions));
  });
  expect(tracked).toEqual(observe(functions));
});
