import fc from "fast-check";
import { expect, test } from "vitest";
import { userHex, userOf } from "../../../models/workloads/retwis.ts";

const OFFSETS = [17, 271, 828, 1_828, 3_141, 4_669, 5_772, 8_314];

test("a user's followers and followees are ordinary objects that list the users at fixed offsets", () => {
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 20_000 }), fc.nat(), (users, position) => {
      const user = position % users;
      const { followers, followees } = userOf(user, { users, posts: 0, received: 0 });
      for (const [found, sign] of [
        [followers, -1],
        [followees, 1],
      ] as const) {
        const ids = OFFSETS.map((offset) => userHex((((user + sign * offset) % users) + users) % users));
        const expected = Object.fromEntries(ids.map((id) => [id, true]));
        // The order matters, because a post picks the followers that it notifies by position.
        expect(Object.entries(found!)).toEqual(Object.entries(expected));
        expect(Object.getPrototypeOf(found)).toBe(Object.prototype);
      }
    }),
    { seed: 1, endOnFailure: true },
  );
});
