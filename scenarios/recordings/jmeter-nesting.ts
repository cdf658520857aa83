/**
 * Decides which rows of one JMeter thread repeat the requests of other rows. A thread runs one sampler at a time, so
 * rows that overlap in time belong together, wherever they are in the file. A label alone proves nothing: a sampler
 * may be called `item-1`.
 */

export interface Sample {
  /** The position among the file's rows. */
  readonly row: number;
  readonly label: string;
  readonly startNanos: number;
  readonly endNanos: number;
  /** The number of samples that a transaction controller reports. Undefined in the row of a sampler. */
  readonly transactionSize: number | undefined;
}

export interface Nesting {
  /** The redirects and embedded resources of a sample that is replayed. */
  readonly subSamples: readonly number[];
  /** The transactions whose samples have their own rows, or that have no samples. */
  readonly transactions: readonly number[];
  /** The transactions that are replayed, because the file lacks their samples. */
  readonly keptTransactions: readonly number[];
  /** The replayed rows that start during another replayed row. */
  readonly overlapping: readonly number[];
}

/** JMeter rounds times to milliseconds, so consecutive samples can overlap by one. */
const ROUNDING_NANOS = 1e6;

const lengthOf = ({ startNanos, endNanos }: Sample): number => endNanos - startNanos;
const isTransaction = (sample: Sample): boolean => sample.transactionSize !== undefined;
const rowsOf = (samples: Iterable<Sample>): number[] => Array.from(samples, ({ row }) => row);

/** Puts a parent before its children. Rounding may make a sub-sample end after its parent, so the label decides. */
const inOrder = (a: Sample, b: Sample): number =>
  a.startNanos - b.startNanos ||
  Number(isTransaction(b)) - Number(isTransaction(a)) ||
  (isTransaction(a) ? b.endNanos - a.endNanos : 0) ||
  a.label.length - b.label.length ||
  (a.label < b.label ? -1 : Number(a.label > b.label));

export function nestingOf(thread: readonly Sample[]): Nesting {
  const samples = thread.toSorted(inOrder);
  const [subSamples, transactions] = [new Set<Sample>(), new Set<Sample>()];
  for (const [index, parent] of samples.entries()) {
    if (isTransaction(parent)) {
      if (parent.transactionSize === 0 || hasSamples(parent, during(samples, index)))
        transactions.add(parent);
    } else if (!subSamples.has(parent)) {
      for (const child of subSamplesOf(parent, during(samples, index))) subSamples.add(child);
    }
  }
  const kept = samples.filter((sample) => !subSamples.has(sample) && !transactions.has(sample));
  let busyUntilNanos = -Infinity;
  const overlapping = kept.filter((sample) => {
    const overlaps = lengthOf(sample) > 0 && sample.startNanos < busyUntilNanos - ROUNDING_NANOS;
    busyUntilNanos = Math.max(busyUntilNanos, sample.endNanos);
    return overlaps;
  });
  return {
    subSamples: rowsOf(subSamples),
    transactions: rowsOf(transactions),
    keptTransactions: rowsOf(kept.filter(isTransaction)),
    overlapping: rowsOf(overlapping),
  };
}

/** Yields the later samples that start during the sample at `index`. */
function* during(samples: readonly Sample[], index: number): Generator<Sample> {
  const { endNanos } = samples[index]!;
  for (let next = index + 1; next < samples.length && samples[next]!.startNanos <= endNanos; next++) {
    const sample = samples[next]!;
    if (sample.startNanos < endNanos - ROUNDING_NANOS || sample.endNanos <= endNanos) yield sample;
  }
}

/** A sample that takes no time may as well have run just before or after the transaction. */
function hasSamples(transaction: Sample, inside: Iterable<Sample>): boolean {
  for (const sample of inside)
    if (lengthOf(sample) > 0 || (lengthOf(transaction) === 0 && !isTransaction(sample))) return true;
  return false;
}

/** JMeter appends `-0`, `-1` and so on to the parent's label, once for each level. The first child is always `-0`. */
function subSamplesOf(parent: Sample, inside: Iterable<Sample>): Sample[] {
  const children: Sample[] = [];
  let hasFirst = false;
  for (const sample of inside) {
    const suffix = sample.label.startsWith(parent.label) ? sample.label.slice(parent.label.length) : "";
    if (isTransaction(sample) || !/^(-\d+)+$/.test(suffix)) continue;
    children.push(sample);
    hasFirst ||= suffix === "-0" && sample.startNanos < Math.max(parent.endNanos, parent.startNanos + 1);
  }
  return hasFirst ? children : [];
}
