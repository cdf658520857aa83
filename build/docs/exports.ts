/** Lists the exports of an entry point with their doc comments, by reading the source. */

import { join } from "node:path";
import { read } from "./markdown.ts";

interface Export {
  readonly name: string;
  readonly kind: "function" | "const" | "class" | "interface" | "type";
  /** The doc comment of its declaration, or an empty string. */
  readonly comment: string;
}

const LIST = /^export (?:type )?\{([^}]+)\} from "(.+)";$/gm;
/** Generator functions that an entry point wraps before it exports them under their own names. */
const WRAPPED = /^export const \{([^}]+)\} = (?:withYieldCheck|withData)\((\w+)\);$/gm;
const OWN = /^export (?:const|type) (\w+)/gm;

/** `entry` is a path such as `api/index.ts`. */
export function exportsOf(entry: string): Export[] {
  const text = read(entry);
  const fileOf = (module: string): string =>
    new RegExp(`^import \\* as ${module} from "(.+)";$`, "m").exec(text)![1]!;
  const wrapped = [...text.matchAll(WRAPPED)].map(([, names, module]) => [names!, fileOf(module!)]);
  const lists = [...text.matchAll(LIST)].map(([, names, file]) => [names!, file!]);
  const listed = [...lists, ...wrapped].flatMap(([names, file]) =>
    names!
      .split(",")
      .map((each) => each.trim().replace(/^type /, ""))
      .filter((each) => each !== "")
      .map((each): Export => {
        const [original, name = original] = each.split(" as ");
        return { name: name!, ...declarationOf(original!, read(join("api", file!))) };
      }),
  );
  return [
    ...listed,
    ...[...text.matchAll(OWN)].map(([, name]) => ({ name: name!, ...declarationOf(name!, text) })),
  ];
}

/** Describes the first declaration if the name is overloaded. */
function declarationOf(name: string, text: string): Omit<Export, "name"> {
  const pattern = `^export (?:async )?(function|const|class|interface|type)\\*? ${name}\\b`;
  const declaration = new RegExp(pattern, "m").exec(text);
  if (declaration === null) throw new Error(`${name} is exported from a file that does not declare it.`);
  const above = text.slice(0, declaration.index).replace(/(?:\/\/.*\n)+$/, "");
  const comment = /\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s*$/.exec(above)?.[1] ?? "";
  return { kind: declaration[1] as Export["kind"], comment };
}
