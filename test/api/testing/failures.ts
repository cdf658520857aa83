import { expect } from "vitest";

/** Returns the error of a test that must fail, with the parts of its explanation. */
export async function failureOf(running) {
  const error = await running.then(
    () => expect.unreachable("the test passed"),
    (thrown) => thrown,
  );
  const [, run = 1] = /^Run (\d+) failed/m.exec(error.message) ?? [];
  const [, replay] = /\{ replay: "(.*)" \}/.exec(error.message) ?? [];
  const faults = [...error.message.matchAll(/\*\*\* (\w+)/g)].map(([, kind]) => kind);
  return { error, message: error.message, run: Number(run), replay, faults };
}

/** Checks that the bug is found within `runsMax` runs with these faults, and that the correction passes. */
export async function expectPair(check, faults, runsMax = 20) {
  const found = await failureOf(check(false));
  expect(found.faults).toEqual(faults);
  expect(found.run).toBeLessThanOrEqual(runsMax);
  expect(await check(true)).toMatchObject({ isComplete: true });
  return found;
}
