/** Converts between the internal and the displayed names of metrics. */

/** Users may write `p999` as `p99.9`, which is how tables show it. */
const WRITTEN_P999 = /(^|\.)p99\.9(?=\s*(?:[<>=]|$))/;

/** Normalises the metric in a text: `append.p99.9 < 2ms` becomes `append.p999 < 2ms`. */
export const withPlainMetric = (text: string): string => text.replace(WRITTEN_P999, "$1p999");

/** Returns a metric's display name. Only `p999` differs, as `p99.9`. */
export const shownMetric = (metric: string): string => (metric === "p999" ? "p99.9" : metric);
