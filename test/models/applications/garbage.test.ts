import { expect, test } from "vitest";
import { LANGUAGES } from "../../../models/applications/application.ts";
import { applicationNanos, COSTS } from "../../../models/applications/costs.ts";
import { CALLS_PER_COLLECTION, COLLECTION, collectGarbage } from "../../../models/applications/garbage.ts";
import type { Effects } from "../../../sim/machine.ts";

test("a process collects garbage after a fixed number of calls, with a random size", () => {
  const worked: [string, number][] = [];
  const out = { work: (...each: [string, number]) => worked.push(each), sample: () => 1.5 };
  for (let calls = 0; calls < 150; calls++) collectGarbage(50, calls, out as unknown as Effects);
  expect(worked).toEqual(Array.from({ length: 3 }, () => [COLLECTION, 1.5]));
  for (let calls = 0; calls < 150; calls++) collectGarbage(0, calls, out as unknown as Effects);
  expect(worked).toHaveLength(3);
});

test("only Go and Node.js collect garbage, at a lower cost per call than going idle and waking up", () => {
  for (const language of LANGUAGES) {
    const nanos = applicationNanos(COSTS, language);
    const calls = CALLS_PER_COLLECTION[language];
    expect([language, calls > 0]).toEqual([language, nanos(COLLECTION, 1) > 0]);
    if (calls > 0) expect(nanos(COLLECTION, 1) / calls).toBeLessThan(COSTS.leaveRuntime + COSTS.wakeRuntime);
  }
});
