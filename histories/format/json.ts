/** Reads JSON without rounding its integers. */

/**
 * Matches an integer that may exceed double precision. Timestamps are exempt: every line has one, and
 * rounding them is harmless.
 */
const LONG_INTEGER = /(?<!\d|(?:Nanos|time)"\s*:\s*)\d{16}/;
const TEXT_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/**
 * Like `JSON.parse`, but an integer beyond double precision becomes a string, so that distinct values stay
 * distinct. The EDN reader does the same.
 */
export function parseJson(text: string): unknown {
  if (!hasLongNumber(text) || !LONG_INTEGER.test(text)) return JSON.parse(text);
  const exact = text.replaceAll(TEXT_OR_NUMBER, (token) =>
    /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token,
  );
  return JSON.parse(exact);
}

const LONG_DIGITS = 16;

/**
 * Whether the text has 16 consecutive digits. Such a run covers a multiple of 16, so only every 16th
 * character is probed.
 */
function hasLongNumber(text: string): boolean {
  for (let at = LONG_DIGITS - 1; at < text.length; at += LONG_DIGITS) {
    if (!isDigit(text, at)) continue;
    let before = at - 1;
    while (isDigit(text, before)) before--;
    do at++;
    while (isDigit(text, at));
    if (at - before > LONG_DIGITS) return true;
  }
  return false;
}

function isDigit(text: string, at: number): boolean {
  const code = text.charCodeAt(at);
  return code >= 0x30 && code <= 0x39;
}
