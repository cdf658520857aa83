import { readFileSync } from "node:fs";
import { satisfies } from "semver";
import { expect, test } from "vitest";

const { packages } = JSON.parse(readFileSync("package-lock.json", "utf8"));

// `npm install NAME` overwrites this version with the peer range, which would give projects fast-check 5.
test("package.json pins fast-check 4", () => {
  expect(JSON.parse(readFileSync("package.json", "utf8")).dependencies["fast-check"]).toMatch(
    /^4\.\d+\.\d+$/,
  );
});

test.each(["26.0.0", "27.0.0"])("npm ci has no reason to warn on Node %s", (node) => {
  const warned = Object.entries(packages).filter(
    ([, { engines, deprecated }]) => deprecated !== undefined || !satisfies(node, engines?.node ?? "*"),
  );
  expect(warned.map(([name]) => name)).toEqual([]);
});
