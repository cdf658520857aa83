/** Types of fit.js, for projects that link to a checkout and do not type-check JavaScript. */

export function fitted(
  spec: object,
  widthPixels: number,
  textWidth: (text: string, sizePixels: number) => number,
  besidePixels?: number,
  // biome-ignore lint/suspicious/noExplicitAny: fit.js treats Vega-Lite specifications as untyped objects.
): any;

export function distinctLabels(
  names: readonly string[],
  limitPixels: number,
  sizePixels: number,
  textWidth: (text: string, sizePixels: number) => number,
): Map<string, string>;
