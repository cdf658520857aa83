import { fuzz } from "bokisim";
import { test } from "vitest";
import commit from "./commit.mts";

test("two-phase commit survives crashes and network faults", { timeout: 180_000 }, () => {
  fuzz(commit, { runs: 500 });
});
