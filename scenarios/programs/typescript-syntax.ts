/**
 * Recognises TypeScript syntax that Node rejects, because it only erases types. A false match, such as one in a
 * comment, costs only the time to compile the file.
 */

const ENUM = /\benum\s+[\p{ID_Continue}$]+\s*\{/u;
const PARAMETER_PROPERTY =
  /(?:[(,]|\*\/|\/\/.*\n)\s*(?:(?:public|private|protected|override|readonly)\s+)+[\p{ID_Continue}$]+\s*[:?,)=]/u;
/** `<Type>value` at the start of an expression. A parenthesis is left out, because it may start a generic function. */
const TYPE_ASSERTION = /(?:[=(,[:?]|=>|\breturn)\s*<[\w$.[\]<>|, ]+>\s*[\w$[{]/;

export const needsCompiler = (text: string): boolean =>
  ENUM.test(text) ||
  TYPE_ASSERTION.test(text) ||
  (text.includes("constructor") && PARAMETER_PROPERTY.test(text));
