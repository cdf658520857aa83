import { expect, test } from "vitest";
import { packagedManual } from "../../build/manual.js";
import { folderWith } from "./folder.ts";

test("links to files outside the package become text, and charts lose their font", () => {
  const root = folderWith({
    "README.md": "[guide](docs/guides/a.md#top) [scenario](scenarios/a.yaml) [web](https://example.org/a.ts)",
    "docs/guides/a.md":
      "[The rule](../../scenarios/a.ts#L3), [`models/boki/`](../../models/boki/), ![chart](../a.svg)",
    "docs/a.svg": "<svg><style>@font-face{src:url(data:font/woff2;base64,AAAA)}</style></svg>",
    "scenarios/a.yaml": "",
    "scenarios/a.ts": "",
    "models/boki/a.ts": "",
  });
  expect(packagedManual(root, ["docs", "scenarios/*.yaml"])).toEqual({
    "docs/guides/a.md": "The rule (`scenarios/a.ts` in the repository), `models/boki/`, ![chart](../a.svg)",
    "docs/a.svg": "<svg><style></style></svg>",
  });
});
