/**
 * What has begun and has not ended, by number: for entries that come and go all the time. Numbers are integers from 0 on; those
 * that are under way together mostly follow each other, and each then has a place of its own.
 *
 * No Map: where entries come and go, a Map replaces its tables every few changes. Each lives long enough to count as old, and an old table
 * keeps the one that followed it with all that was in it, until the whole heap is collected. Here nothing is allocated but by growing.
 *
 * Hot code, guarded by `npm run bench -- --only boki` and `--only nightcore`. Plain data: a table whose places are taken from the
 * number's own on, closed up when one is taken out.
 */

/**
 * What has begun and has not ended, by its number, an integer from 0 on: calls, operations, requests. For entries that come and go all the time;
 * used through its functions, `count` may be read.
 */
export interface InFlight<Item> {
  /** By place; FREE where there is nothing. As many places as a power of two. */
  numbers: number[];
  items: (Item | undefined)[];
  count: number;
}

const FREE = -1;
const PLACES_MIN = 8;
/**
 * From here on numbers that follow each other leave a place free between them. Else whoever takes out the oldest of ten thousand, as in a queue that grows,
 * looks at all others.
 */
const PLACES_MANY = 2_048;

/** An empty one, for a state. */
export function createInFlight<Item>(): InFlight<Item> {
  return { numbers: freePlaces(PLACES_MIN), items: new Array(PLACES_MIN).fill(undefined), count: 0 };
}

function freePlaces(count: number): number[] {
  return new Array<number>(count).fill(FREE);
}

/** Adds what the number stands for, or puts it in the place of what it stood for. */
export function add<Item>(inFlight: InFlight<Item>, number: number, item: Item): void {
  const known = placeOf(inFlight, number);
  if (known >= 0) {
    inFlight.items[known] = item;
    return;
  }
  // Half of the places stay free, so that hardly anything is far from its own.
  if (2 * inFlight.count >= inFlight.numbers.length) grow(inFlight);
  settle(inFlight, number, item);
  inFlight.count++;
}

/** What a number stands for; undefined: it has ended, or never began. */
export function find<Item>(inFlight: InFlight<Item>, number: number): Item | undefined {
  const place = placeOf(inFlight, number);
  return place < 0 ? undefined : inFlight.items[place];
}

/** Whether a number is under way. */
export function has(inFlight: InFlight<unknown>, number: number): boolean {
  return placeOf(inFlight, number) >= 0;
}

/** Takes out what a number stands for, and returns it; undefined: it was not there. */
export function remove<Item>(inFlight: InFlight<Item>, number: number): Item | undefined {
  let place = placeOf(inFlight, number);
  if (place < 0) return undefined;
  const { numbers, items } = inFlight;
  const last = numbers.length - 1;
  const item = items[place];
  // What follows without a gap may have wanted this place or one before it, and is looked for from there on.
  for (let next = (place + 1) & last; numbers[next] !== FREE; next = (next + 1) & last) {
    const home = homeOf(numbers[next]!, last);
    if (((next - home) & last) < ((next - place) & last)) continue;
    numbers[place] = numbers[next]!;
    items[place] = items[next];
    place = next;
  }
  numbers[place] = FREE;
  items[place] = undefined;
  inFlight.count--;
  return item;
}

/** Takes out everything, and returns it by ascending numbers. */
export function removeAll<Item>(inFlight: InFlight<Item>): Item[] {
  const all = oldestFirst(inFlight);
  inFlight.numbers.fill(FREE);
  inFlight.items.fill(undefined);
  inFlight.count = 0;
  return all;
}

/** All that is under way, by ascending numbers. */
export function oldestFirst<Item>(inFlight: InFlight<Item>): Item[] {
  return numbersOf(inFlight).map((number) => find(inFlight, number)!);
}

/** The numbers that are under way, ascending. */
export function numbersOf({ numbers }: InFlight<unknown>): number[] {
  return numbers.filter((number) => number !== FREE).sort((a, b) => a - b);
}

function placeOf({ numbers }: InFlight<unknown>, number: number): number {
  const last = numbers.length - 1;
  for (let place = homeOf(number, last); ; place = (place + 1) & last) {
    const there = numbers[place]!;
    if (there === number) return place;
    if (there === FREE) return -1;
  }
}

/** The first place that a number would have; those that differ only above their lower 32 bits want different ones. */
function homeOf(number: number, last: number): number {
  const place = (number | 0) + Math.imul((number / 4_294_967_296) | 0, 0x9e3779b1);
  return (last < PLACES_MANY ? place : place << 1) & last;
}

function settle<Item>({ numbers, items }: InFlight<Item>, number: number, item: Item | undefined): void {
  const last = numbers.length - 1;
  let place = homeOf(number, last);
  while (numbers[place] !== FREE) place = (place + 1) & last;
  numbers[place] = number;
  items[place] = item;
}

function grow<Item>(inFlight: InFlight<Item>): void {
  const { numbers, items } = inFlight;
  const places = 2 * numbers.length;
  inFlight.numbers = freePlaces(places);
  inFlight.items = new Array(places).fill(undefined);
  numbers.forEach((number, place) => {
    if (number !== FREE) settle(inFlight, number, items[place]);
  });
}
