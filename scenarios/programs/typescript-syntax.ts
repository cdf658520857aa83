/**
 * Recognises TypeScript syntax that Node rejects, because it only erases types. A false match, such as one in a
 * comment, costs only the time to compile the file.
 */

const ENUM = /\benum\s+[\p{ID_Continue}$]+\s*\{/u;
const PARAMETER_PROPERTY =
  /(?:[(,]|\*\/|\/\/.*\n)\s*(?:(?:public|private|protected|override|readonly)\s+)+[\p{ID_Continue}$]+\s*[:?,)=]/u;
/** A `<` that follows an operator, a bracket or a keyword starts an expression, so it cannot compare two values. */
const EXPRESSION_START =
  /(?:^|[=([{,;:?*/%&|^~.]|[^+-][+-]|=>|\s[<>]\s|[\s(]!|\b(?:return|await|yield|throw|typeof|case|of|in))\s*<(?![<=])/;
const GENERIC_FUNCTION = /[^<>]*>\s*\(\s*(?:\)|\.\.\.|[\w$]+\??:)/;
/** Matches `<Type>value`, but not the usual forms of `<T>(parameter: T) => result`. */
const TYPE_ASSERTION = new RegExp(`${EXPRESSION_START.source}(?!${GENERIC_FUNCTION.source})`);

export const needsCompiler = (text: string): boolean =>
  ENUM.test(text) ||
  TYPE_ASSERTION.test(text) ||
  (text.includes("constructor") && PARAMETER_PROPERTY.test(text));
