/**
 * Follows a tutorial page in a temporary project, and fills in its output. A comment in the Markdown marks the
 * next code block or image:
 *
 *     <!-- example: figure/a.yaml -->  shows this file of examples/; `from "TEXT"` and `until "TEXT"` select a part
 *     <!-- file: first.yaml -->        is saved under this name
 *     <!-- append: first.yaml -->      is added to the end of that file
 *     <!-- edit: first.yaml -->        is a diff of a file of the project
 *     <!-- copy -->                    is `cp -r node_modules/bokisim/FOLDER/. .`
 *     <!-- run -->                     has one `npx` or `node` command per line, and each must exit with 0
 *     <!-- run: exit 1 -->             the same, with another exit status for the last command
 *     <!-- output -->                  shows what the commands of the last `run` block printed
 *     <!-- excerpt -->                 must occur in their output; a line of three dots stands for omitted lines
 *     <!-- image: out/figure.svg -->   is a copy of this file of the project
 */

import { appendFileSync, cpSync, readFileSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { ROOT, read } from "../markdown.ts";
import { type Printed, Project } from "./project.ts";

const MARKED =
  /(<!-- (example|file|append|edit|copy|run|output|excerpt|image)(?:: (.+?))? -->\n)(?:(```\w*\n)([\s\S]*?)^```$|!\[.*\]\((.+)\))/gm;

/**
 * Returns the current text of the page and of its marked images, by their paths. Throws if a command, a diff or an
 * excerpt fails. `installed` is the folder of the bokisim package to use.
 */
export function followPage(
  file: string,
  installed: string = ROOT,
  page: string = read(file),
): Record<string, string> {
  const project = new Project(installed);
  const images: Record<string, string> = {};
  let printed: readonly Printed[] = [];

  /** Returns the block's new text if it is generated. For an image, `body` is the link's target. */
  function follow(mark: string, argument: string, body: string): string | undefined {
    const path = join(project.folder, argument);
    switch (mark) {
      case "example":
        return examplePart(argument);
      case "output":
        return `${printed.map(({ out }) => out).join("\n")}\n`;
      case "file":
        writeFileSync(path, body);
        break;
      case "append":
        appendFileSync(path, body);
        break;
      case "edit":
        project.edit(argument, body);
        break;
      case "copy":
        cpSync(join(ROOT, copiedFolder(body)), project.folder, { recursive: true });
        break;
      case "run": {
        const lines = body.trim().split("\n");
        const status = Number(argument.replace("exit ", ""));
        printed = lines.map((line, index) => project.run(line, index === lines.length - 1 ? status : 0));
        break;
      }
      case "excerpt":
        checkExcerpt(body, printed.map(({ out, err }) => `${out}\n${err}\n`).join(""));
        break;
      case "image":
        images[posix.join(posix.dirname(file), body)] = readFileSync(path, "utf8");
    }
    return undefined;
  }

  try {
    const text = page.replaceAll(
      MARKED,
      (
        block,
        comment: string,
        mark: string,
        argument?: string,
        fence?: string,
        body?: string,
        link?: string,
      ) => {
        const generated = follow(mark, argument ?? "", body ?? link!);
        return generated === undefined ? block : `${comment}${fence}${generated}\`\`\``;
      },
    );
    return { [file]: text, ...images };
  } finally {
    project.remove();
  }
}

function examplePart(argument: string): string {
  const [, file, from = "", until] = /^(\S+)(?: from "(.+?)")?(?: until "(.+?)")?$/.exec(argument) ?? [];
  const text = read(`examples/${file ?? argument}`);
  const start = text.indexOf(from);
  const end = until === undefined ? text.length : text.indexOf(until, start);
  if (start < 0 || end < 0) throw new Error(`The example has no such part: ${argument}`);
  return `${text.slice(start, end).trimEnd()}\n`;
}

function checkExcerpt(excerpt: string, output: string): void {
  let position = 0;
  for (const part of excerpt.split(/^\.\.\.\n/m)) {
    const start = output.indexOf(part, position);
    if (start < 0)
      throw new Error(`The output lacks these lines of an excerpt:\n${part}\nIt was:\n${output}`);
    position = start + part.length;
  }
}

function copiedFolder(command: string): string {
  const [, folder] = /^cp -r node_modules\/bokisim\/(\S+)\/\. \.\s/.exec(command) ?? [];
  if (folder === undefined)
    throw new Error(`Expected "cp -r node_modules/bokisim/FOLDER/. .", found "${command}".`);
  return folder;
}
