import { expect, test } from "vitest";
import { isCaseText } from "../../../../scenarios/cases/case-text.ts";
import { isApplicationText } from "../../../../scenarios/format/application-text.ts";

test.each([
  ["case", "format: bokisim-case-2\ncase:\n  system: boki\n"],
  ["case", '{"format":"bokisim-case-2","case":{"system":"boki"}}'],
  ["case", '\uFEFF{\n  "case": {}\n}\n'],
  ["application", "name: shop\nfunctions: {\n"],
  ["application", '{"name":"shop","functions":{}}'],
  ["scenario", '{"duration":"1s","functions":{},"variables":{"case":1}}'],
  ["scenario", "duration: 1s\nvariables:\n  case: 1\n"],
  ["scenario", '{"case":'],
])("detects a %s: %j", (kind, text) => {
  expect([isCaseText(text), isApplicationText(text)]).toEqual([kind === "case", kind === "application"]);
});
