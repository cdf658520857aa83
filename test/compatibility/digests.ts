/** Within a minor version, the digest of a stored scenario or case never changes. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import manifest from "../../package.json" with { type: "json" };

type Digests = Readonly<Record<string, string>>;

/** A patch release changes no digest, so versions that differ only in their last number share an entry. */
const MINOR_VERSION = manifest.version.split(".", 2).join(".");

/**
 * Compares `found`, the digests of each stored file, with those that the file `name` records for this
 * version.
 */
export function expectRecordedDigests(name: string, found: Digests): void {
  const file = join(import.meta.dirname, name);
  const recorded: Record<string, Digests> = JSON.parse(readFileSync(file, "utf8"));
  if (process.env.RECORD_DIGESTS !== undefined) {
    recorded[MINOR_VERSION] = { ...found, ...recorded[MINOR_VERSION] };
    writeFileSync(file, `${JSON.stringify(recorded, undefined, 2)}\n`);
  }
  const advice = `These digests differ from those that test/compatibility/${name} records for ${MINOR_VERSION}.

If the runs were not meant to change, this is a bug. Otherwise, raise the minor version in package.json and
record its digests. Existing entries are never overwritten:

    RECORD_DIGESTS=1 npx vitest run test/compatibility/stored
`;
  const expected = Object.keys(found).map((stored) => [stored, recorded[MINOR_VERSION]?.[stored]]);
  expect(found, advice).toEqual(Object.fromEntries(expected));
}
