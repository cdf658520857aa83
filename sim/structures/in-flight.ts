/**
 * A table of in-flight items by number, for entries that are added and removed constantly. It uses open
 * addressing with linear probing and backward-shift deletion. The numbers are non-negative integers and
 * mostly consecutive, so collisions are rare.
 *
 * A native Map would reallocate its table every few changes under such churn. Each table survives into V8's
 * old generation and keeps its successor alive until a full garbage collection. This table allocates only
 * when it grows.
 *
 * Hot code, guarded by `npm run bench -- --only boki` and `--only nightcore`.
 */

/**
 * A table of in-flight calls, operations or requests, keyed by non-negative integers. It suits entries that
 * are added and removed constantly. Use it through its functions; `count` may be read directly.
 */
export interface InFlight<Item> {
  /** The key in each slot, or `FREE`. The length is a power of two. */
  numbers: number[];
  items: (Item | undefined)[];
  count: number;
}

const FREE = -1;
const SLOTS_MIN = 8;
/**
 * From this size on, consecutive numbers use every second slot. Otherwise a long queue would form one
 * cluster, and removing its oldest item would scan all the others.
 */
const SPARSE_FROM = 2_048;

const FIRST_NUMBERS = freeSlots(SLOTS_MIN);
const FIRST_ITEMS = new Array<undefined>(SLOTS_MIN).fill(undefined);

/** Creates an empty table of in-flight items. */
export function createInFlight<Item>(): InFlight<Item> {
  // Copying is faster than filling, and a fuzz run creates hundreds of tables.
  return { numbers: FIRST_NUMBERS.slice(), items: FIRST_ITEMS.slice(), count: 0 };
}

function freeSlots(count: number): number[] {
  return new Array<number>(count).fill(FREE);
}

/** Adds or replaces the item with this number. */
export function add<Item>(inFlight: InFlight<Item>, number: number, item: Item): void {
  const known = slotOf(inFlight, number);
  if (known >= 0) {
    inFlight.items[known] = item;
    return;
  }
  // Keep the load factor at 50% or less, so that probe sequences stay short.
  if (2 * inFlight.count >= inFlight.numbers.length) grow(inFlight);
  settle(inFlight, number, item);
  inFlight.count++;
}

/** Returns the item with this number, or undefined. */
export function find<Item>(inFlight: InFlight<Item>, number: number): Item | undefined {
  const slot = slotOf(inFlight, number);
  return slot < 0 ? undefined : inFlight.items[slot];
}

/** Whether the table has an item with this number. */
export function has(inFlight: InFlight<unknown>, number: number): boolean {
  return slotOf(inFlight, number) >= 0;
}

/** Removes and returns the item with this number, or returns undefined. */
export function remove<Item>(inFlight: InFlight<Item>, number: number): Item | undefined {
  let slot = slotOf(inFlight, number);
  if (slot < 0) return undefined;
  const { numbers, items } = inFlight;
  const last = numbers.length - 1;
  const item = items[slot];
  // Backward-shift deletion: move up each later entry of the cluster whose probe sequence passes through the
  // gap.
  for (let next = (slot + 1) & last; numbers[next] !== FREE; next = (next + 1) & last) {
    const home = homeOf(numbers[next]!, last);
    if (((next - home) & last) < ((next - slot) & last)) continue;
    numbers[slot] = numbers[next]!;
    items[slot] = items[next];
    slot = next;
  }
  numbers[slot] = FREE;
  items[slot] = undefined;
  inFlight.count--;
  return item;
}

/** Removes all items and returns them in ascending order of their numbers. */
export function removeAll<Item>(inFlight: InFlight<Item>): Item[] {
  const all = oldestFirst(inFlight);
  inFlight.numbers.fill(FREE);
  inFlight.items.fill(undefined);
  inFlight.count = 0;
  return all;
}

/** Returns all items in ascending order of their numbers. */
export function oldestFirst<Item>(inFlight: InFlight<Item>): Item[] {
  return numbersOf(inFlight).map((number) => find(inFlight, number)!);
}

/** Returns the numbers of all items in ascending order. */
export function numbersOf({ numbers, count }: InFlight<unknown>): number[] {
  const used: number[] = [];
  let isSorted = true;
  for (let slot = 0; used.length < count; slot++) {
    const number = numbers[slot]!;
    if (number === FREE) continue;
    if (used.length > 0 && number < used[used.length - 1]!) isSorted = false;
    used.push(number);
  }
  // Consecutive numbers are usually in order already, and `sort` is slow even then.
  return isSorted ? used : used.sort((a, b) => a - b);
}

function slotOf({ numbers }: InFlight<unknown>, number: number): number {
  const last = numbers.length - 1;
  for (let slot = homeOf(number, last); ; slot = (slot + 1) & last) {
    const there = numbers[slot]!;
    if (there === number) return slot;
    if (there === FREE) return -1;
  }
}

/** Returns the first slot of a number's probe sequence. Bits above the lowest 32 are mixed in. */
function homeOf(number: number, last: number): number {
  const slot = (number | 0) + Math.imul((number / 4_294_967_296) | 0, 0x9e3779b1);
  return (last < SPARSE_FROM ? slot : slot << 1) & last;
}

function settle<Item>({ numbers, items }: InFlight<Item>, number: number, item: Item | undefined): void {
  const last = numbers.length - 1;
  let slot = homeOf(number, last);
  while (numbers[slot] !== FREE) slot = (slot + 1) & last;
  numbers[slot] = number;
  items[slot] = item;
}

function grow<Item>(inFlight: InFlight<Item>): void {
  const { numbers, items } = inFlight;
  const capacity = 2 * numbers.length;
  inFlight.numbers = freeSlots(capacity);
  inFlight.items = new Array(capacity).fill(undefined);
  numbers.forEach((number, slot) => {
    if (number !== FREE) settle(inFlight, number, items[slot]);
  });
}
