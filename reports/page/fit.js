/**
 * Fits a chart to its width. It wraps the title, arranges legends in rows, and truncates long names while
 * keeping them distinct. Pages embed this file unchanged, and the SVG renderer uses it too.
 *
 * @typedef {Record<string, any>} Plain A part of a Vega-Lite specification.
 * @typedef {(text: string, sizePixels: number) => number} TextWidth
 */

const TITLE_PIXELS = 15;
const LABEL_PIXELS = 11;
/** The width of a legend entry's symbol and padding. */
const ENTRY_PIXELS = 40;
const LEGEND_CHANNELS = ["color", "stroke", "strokeDash", "shape"];
const NAMES_SHARE_MAX = 0.4;

/**
 * Returns the specification fitted to `widthPixels`. The title and legends leave `besidePixels` free.
 * @param {Plain} spec
 * @param {number} widthPixels
 * @param {TextWidth} textWidth
 * @param {number} besidePixels
 * @returns {Plain}
 */
export function fitted(spec, widthPixels, textWidth, besidePixels = 0) {
  const headPixels = widthPixels - besidePixels;
  const legends = new Map();
  const body = fittedPart(spec, { widthPixels, headPixels, textWidth, legends });
  const together = [...legends.values()].reduce((sum, each) => sum + each, 0);
  const direction = together > headPixels ? "vertical" : "horizontal";
  const top = { anchor: "start", frame: "bounds", direction, margin: direction === "vertical" ? 4 : 16 };
  const config = { ...spec.config, legend: { ...spec.config?.legend, layout: { top } } };
  const title = wrapped(spec.title ?? "", headPixels, TITLE_PIXELS, textWidth);
  return { ...body, title, config };
}

/**
 * @param {any} part
 * @param {{ widthPixels: number, headPixels: number, textWidth: TextWidth, legends: Map<string, number> }}
 * room `headPixels` is the width available to the title and legends. `legends` collects each legend's width.
 * @returns {any}
 */
function fittedPart(part, room) {
  if (Array.isArray(part)) return part.map((each) => fittedPart(each, room));
  if (typeof part !== "object" || part === null) return part;
  const { widthPixels, headPixels, textWidth, legends } = room;
  /** @type {Plain} */
  const result = {};
  for (const [key, value] of Object.entries(part)) {
    result[key] = key === "data" || key === "config" ? value : fittedPart(value, room);
  }
  if (part.encoding) {
    for (const channel of LEGEND_CHANNELS) {
      const of = part.encoding[channel];
      const names = of && of.legend !== null ? namesOf(of) : undefined;
      if (names === undefined) continue;
      const labels = distinctLabels(names, headPixels - ENTRY_PIXELS, LABEL_PIXELS, textWidth);
      const longest = ENTRY_PIXELS + widestOf([...labels.values()], LABEL_PIXELS, textWidth);
      const columns = Math.max(1, Math.min(names.length, Math.floor(headPixels / longest)));
      legends.set(of.field, columns * longest);
      const legend = { ...of.legend, columns, labelLimit: 0, ...expressionOf(names, labels) };
      result.encoding[channel] = { ...result.encoding[channel], legend };
    }
  }
  const names = namesOf(part);
  if (names !== undefined && part.axis?.labelLimit !== undefined) {
    const limit = Math.min(part.axis.labelLimit, NAMES_SHARE_MAX * widthPixels);
    const size = part.axis.labelFontSize ?? LABEL_PIXELS;
    const labels = distinctLabels(names, limit, size, textWidth);
    result.axis = { ...part.axis, labelLimit: 0, ...expressionOf(names, labels) };
  }
  return result;
}

/**
 * Returns the category names of a nominal channel, if it lists any.
 * @param {Plain} channel
 * @returns {string[] | undefined}
 */
function namesOf(channel) {
  if (channel.type !== "nominal") return undefined;
  return [channel.legend?.values, channel.sort, channel.scale?.domain].find(Array.isArray)?.map(String);
}

/**
 * Truncates names to a width. It removes their middle or, if that would make two names identical, another
 * part.
 * @param {readonly string[]} names
 * @param {number} limitPixels
 * @param {number} sizePixels
 * @param {TextWidth} textWidth
 * @returns {Map<string, string>}
 */
export function distinctLabels(names, limitPixels, sizePixels, textWidth) {
  const fits = (/** @type {string} */ text) => textWidth(text, sizePixels) <= limitPixels;
  /** @param {string} name @param {number} headShare */
  const cut = (name, headShare) => {
    if (fits(name)) return name;
    for (let letters = name.length - 2; letters > 1; letters--) {
      const head = Math.round(letters * headShare);
      const text = `${name.slice(0, head).trimEnd()}…${name.slice(name.length - letters + head).trimStart()}`;
      if (fits(text)) return text;
    }
    return "…";
  };
  const isDistinct = (/** @type {readonly string[]} */ labels) => new Set(labels).size === labels.length;
  const all = [...new Set(names)];
  for (const headShare of [0.5, 0.25, 0.75, 0, 1]) {
    const labels = all.map((name) => cut(name, headShare));
    if (isDistinct(labels)) return new Map(all.map((name, i) => [name, labels[i] ?? name]));
  }
  // No truncation keeps the names distinct, so number them in the order of the legend or table.
  return new Map(all.map((name, i) => [name, fits(name) ? name : `${i + 1}: ${cut(name, 0.5)}`]));
}

/**
 * Returns a Vega label expression that replaces names with their truncated labels, if any differ.
 * @param {readonly string[]} names
 * @param {Map<string, string>} labels
 * @returns {Plain}
 */
function expressionOf(names, labels) {
  const changed = names.filter((name) => labels.get(name) !== name);
  if (changed.length === 0) return {};
  const texts = Object.fromEntries(changed.map((name) => [name, labels.get(name)]));
  return { labelExpr: `(${JSON.stringify(texts)})[datum.label] || datum.label` };
}

/**
 * @param {readonly string[]} texts
 * @param {number} sizePixels
 * @param {TextWidth} textWidth
 */
function widestOf(texts, sizePixels, textWidth) {
  return Math.max(0, ...texts.map((text) => textWidth(text, sizePixels)));
}

/**
 * Wraps text at word boundaries.
 * @param {string} text
 * @param {number} widthPixels
 * @param {number} sizePixels
 * @param {TextWidth} textWidth
 * @returns {string[]}
 */
function wrapped(text, widthPixels, sizePixels, textWidth) {
  /** @type {string[]} */
  const lines = [];
  for (const word of text.split(" ")) {
    const longer = `${lines.at(-1) ?? ""} ${word}`.trim();
    if (lines.length === 0 || textWidth(longer, sizePixels) > widthPixels) lines.push(word);
    else lines[lines.length - 1] = longer;
  }
  return lines;
}
