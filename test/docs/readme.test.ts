import { test } from "vitest";
import { builtPackage } from "../package/built.ts";
import { expectUpToDate } from "./followed.ts";

test("the README's crash, failing test and comparison give what it shows", { timeout: 600_000 }, () => {
  expectUpToDate("README.md", builtPackage());
});
