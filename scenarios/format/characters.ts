/** Texts of people as reports can show them. */

/**
 * Characters that change what a terminal does or in which direction it writes, and those that no SVG may have. Tabs and line ends are shown as a
 * space where there is one line; a carriage return alone would have a terminal write over the line.
 */
const UNSHOWN = /(?![\t\n]|\r\n)[\p{Cc}\p{Cs}\u2028-\u202e\u2066-\u2069\ufffe\uffff]/gu;
/** Where Unicode has pictures of the first 32 characters. */
const PICTURES = 0x2400;
const PICTURES_MAX = 0x20;
const UNKNOWN = "\ufffd";

/** JSON that says the same, and has none of those characters: `JSON.stringify` leaves most of them as they are. */
export const showableJson = (json: string): string =>
  json.replaceAll(UNSHOWN, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** The text with a picture in the place of each character that cannot be shown: files that have one must open all the same. */
export function showable(text: string): string {
  return text.replaceAll(UNSHOWN, (found) => {
    const code = found.charCodeAt(0);
    return code < PICTURES_MAX ? String.fromCharCode(PICTURES + code) : UNKNOWN;
  });
}
