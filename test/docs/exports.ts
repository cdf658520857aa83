/** What the entry points of the package export, and the comments that an editor shows of it. */

import { readFileSync } from "node:fs";
import { join } from "node:path";

interface Export {
  readonly name: string;
  /** The comment above its declaration; empty: there is none. */
  readonly comment: string;
}

const LIST = /^export (?:type )?\{([^}]+)\} from "(.+)";$/gm;
/** What programs ask for: functions of a file of their own, under their names. */
const STARRED = /^export const \{([^}]+)\} = starred\((\w+)\);$/gm;
const OWN = /^export (?:const|type) (\w+)/gm;

/** `entry`: `api/index.ts`. */
export function exportsOf(entry: string): Export[] {
  const text = readFileSync(entry, "utf8");
  const fileOf = (module: string): string =>
    new RegExp(`^import \\* as ${module} from "(.+)";$`, "m").exec(text)![1]!;
  const starred = [...text.matchAll(STARRED)].map(([, names, module]) => [names!, fileOf(module!)]);
  const lists = [...text.matchAll(LIST)].map(([, names, file]) => [names!, file!]);
  const listed = [...lists, ...starred].flatMap(([names, file]) =>
    names!
      .split(",")
      .map((each) => each.trim().replace(/^type /, ""))
      .filter((each) => each !== "")
      .map((each): Export => {
        const [original, name = original] = each.split(" as ");
        return { name: name!, comment: commentOf(original!, readFileSync(join("api", file!), "utf8")) };
      }),
  );
  return [
    ...listed,
    ...[...text.matchAll(OWN)].map(([, name]) => ({ name: name!, comment: commentOf(name!, text) })),
  ];
}

/** Of the first declaration where there are several. */
function commentOf(name: string, text: string): string {
  const declaration = new RegExp(
    `^export (?:async )?(?:function\\*?|const|class|interface|type) ${name}\\b`,
    "m",
  );
  const at = text.search(declaration);
  if (at < 0) throw new Error(`${name} is exported from where it is not declared`);
  const above = text.slice(0, at).replace(/(?:\/\/.*\n)+$/, "");
  return /\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s*$/.exec(above)?.[1] ?? "";
}
