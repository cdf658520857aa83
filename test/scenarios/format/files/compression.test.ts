import { constants, zstdCompressSync } from "node:zlib";
import fc from "fast-check";
import { expect, test } from "vitest";
import { decompress } from "../../../../scenarios/format/files/compression.ts";

const unpack = (bytes, limit = 1e6) =>
  String(decompress(bytes, "a.zst", { bytes: limit, text: "the limit" }));
const frameOf = (text) => zstdCompressSync(text, { params: { [constants.ZSTD_c_checksumFlag]: 1 } });
const SKIPPABLE = Buffer.from("502a4d18020000000102", "hex");

test("a Zstandard file gives the text of all its frames, or an error if it is damaged or too large", () => {
  const texts = fc.array(fc.option(fc.string({ size: "medium" })), { minLength: 1, maxLength: 4 });
  fc.assert(
    fc.property(texts, fc.integer({ min: 1, max: 7 }), (texts, cut) => {
      const file = Buffer.concat(texts.map((text) => (text === null ? SKIPPABLE : frameOf(text))));
      const whole = texts.join("");
      expect(unpack(file, whole.length)).toBe(whole);
      if (whole !== "") expect(() => unpack(file, whole.length - 1)).toThrow("exceeds the limit");
      const wrongSum = Buffer.concat([file, frameOf("last")]);
      wrongSum[wrongSum.length - 1] ^= 1;
      for (const damaged of [
        Buffer.concat([frameOf(""), file.subarray(0, -cut)]),
        wrongSum,
        Buffer.concat([file, Buffer.alloc(cut * 3)]),
      ])
        expect(() => unpack(damaged)).toThrow("damaged or incomplete");
    }),
  );
});

test("a frame may declare the 2 GB window of zstd --long=31", () => {
  const [header, rawBlock] = ["28b52ffd00a8", "09000041"];
  expect(unpack(Buffer.from(header + rawBlock, "hex"))).toBe("A");
});
