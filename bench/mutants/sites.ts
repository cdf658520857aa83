/** Lists the mechanical one-line changes that can be made to a source file. */

import { type Node, parseSync, type Span, Visitor } from "oxc-parser";

export const OPERATORS = ["condition", "boundary", "guard", "statement", "arithmetic"] as const;

export interface Site extends Span {
  readonly file: string;
  readonly line: number;
  readonly operator: (typeof OPERATORS)[number];
  readonly original: string;
  readonly replacement: string;
}

const OPPOSITE: Readonly<Record<string, string>> = { "<": "<=", "<=": "<", ">": ">=", ">=": ">" };
/** The default profile never runs this code. */
const INJECTS_BUG = /mutation|defect|\bbug\b|injected/i;
/** These statements serve the checkers, the cost model or error messages. */
const OUTSIDE_PROTOCOL = /^(yield\* )?(out\.(observe|count|work)|work\(|observe|precondition|warn|throw )/;

export function sitesIn(file: string, source: string): Site[] {
  const textOf = ({ start, end }: Span): string => source.slice(start, end);
  const sites: Site[] = [];
  const excluded: Span[] = [{ start: source.search(/\/\/ -+ Injected bugs|$/), end: source.length }];
  const add = (operator: Site["operator"], { start, end }: Span, replacement: string): void => {
    const original = textOf({ start, end });
    // The type checker would catch the removal of a check for undefined.
    if (INJECTS_BUG.test(original) || /^\w+ [!=]== undefined$|Bytes/.test(original)) return;
    sites.push({
      file,
      line: source.slice(0, start).split("\n").length,
      operator,
      start,
      end,
      original,
      replacement,
    });
  };
  const excludeBranch = ({ test, consequent }: { test: Node; consequent: Node }): void => {
    if (INJECTS_BUG.test(textOf(test)) || OUTSIDE_PROTOCOL.test(textOf(consequent)))
      excluded.push(test, consequent);
  };
  new Visitor({
    ConditionalExpression: excludeBranch,
    TemplateLiteral: (node) => void excluded.push(node),
    IfStatement(node) {
      excludeBranch(node);
      if (node.alternate === null && /\b(return|continue|break)\b/.test(textOf(node.consequent)))
        add("guard", node.test, "false");
    },
    ExpressionStatement(node) {
      if (OUTSIDE_PROTOCOL.test(textOf(node))) excluded.push(node);
      add("statement", node.expression, "void 0");
    },
    LogicalExpression(node) {
      if (INJECTS_BUG.test(textOf(node))) excluded.push(node);
      for (const operand of node.operator === "??" ? [] : [node.left, node.right])
        if (operand.type !== "LogicalExpression" && operand.type !== "ObjectExpression")
          add("condition", operand, String(node.operator === "&&"));
    },
    BinaryExpression(node) {
      const { left, operator, right } = node;
      if (operator in OPPOSITE)
        add("boundary", node, `${textOf(left)} ${OPPOSITE[operator]} ${textOf(right)}`);
      if ((operator === "+" || operator === "-") && textOf(right) === "1")
        add("arithmetic", node, textOf(left));
    },
    // An index beyond an array fails in any run, which would flatter the score.
    ForStatement: ({ test }) => void (test && excluded.push(test)),
    MemberExpression(node) {
      if (textOf(node) === "Math.min") add("arithmetic", node, "Math.max");
      if (textOf(node) === "Math.max") add("arithmetic", node, "Math.min");
    },
  }).visit(parseSync(file, source).program);
  return sites.filter((site) => !excluded.some(({ start, end }) => start <= site.start && site.end <= end));
}
