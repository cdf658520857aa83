/**
 * Symmetry reduction: states that differ only by a permutation of interchangeable processes share a
 * fingerprint.
 *
 * An address in a state is just a number, so a state cannot be permuted by renaming. Instead, the images of
 * states and messages are learned by execution: if a step takes s to t on the input m, the image of t is the
 * result of the image of m in the image of s. This also verifies the symmetry of every step that is used. If
 * two executions disagree about an image, the search starts again without the reduction. Only the symmetry of
 * the checks is taken on trust.
 */

import type { Address } from "../../machine.ts";
import type { StepResult } from "../steps/execute.ts";
import type { Move } from "../steps/moves.ts";
import type { Input } from "../steps/parts.ts";
import type { Identity, Space } from "./space.ts";
import { HOSTS, LENGTH } from "./state.ts";

/** Every state costs one fingerprint per permutation, so further processes of a group stay in place. */
const PERMUTATIONS_MAX = 120;

/** The processes are not interchangeable after all. */
export class AsymmetryError extends Error {}

/** By ID: the ID of the image under each permutation. */
type Images = (readonly number[] | undefined)[];

export class Symmetry implements Identity {
  low = 0;
  high = 0;
  /** Each maps addresses to addresses. The first is the identity. */
  readonly permutations: readonly (readonly Address[])[];
  /** `products[a][b]` is the permutation that applies b and then a. */
  private readonly products: readonly (readonly number[])[];
  private readonly space: Space;
  private readonly hosts: Images = [];
  private readonly messages: Images = [];
  private readonly flights: Images = [];
  private readonly lows: Int32Array;
  private readonly highs: Int32Array;

  /** Throws `AsymmetryError` if the reduction cannot apply. */
  constructor(space: Space) {
    const { parts, moves, monitors } = space;
    const { symmetric, processes } = parts.model;
    if (monitors.observes)
      throw new AsymmetryError("the observations of a check callback cannot be permuted");
    const colocated = symmetric.flat().find((address) => parts.addresses[parts.hostOf[address]!]!.length > 1);
    if (colocated !== undefined) throw new AsymmetryError(`${processes[colocated]!.name} shares its host`);
    this.space = space;
    this.permutations = permutationsOf(processes.length, symmetric);
    const indexes = new Map(this.permutations.map((permutation, index) => [permutation.join(), index]));
    this.products = this.permutations.map((a) =>
      this.permutations.map((b) => indexes.get(b.map((x) => a[x]).join())!),
    );
    this.lows = new Int32Array(this.permutations.length);
    this.highs = new Int32Array(this.permutations.length);
    for (const [index, [first]] of parts.addresses.entries()) {
      const images = this.permutations.map((each) =>
        first === undefined ? index : parts.hostOf[each[first]!]!,
      );
      this.relate(
        this.hosts,
        images.map((host) => moves.blankHost(host)),
      );
    }
    moves.onFirstUse = (move) => this.verify(move);
  }

  /** Combines the fingerprints of all images of a state, in a way that does not depend on their order. */
  fingerprint(words: Int32Array): void {
    const { space, lows, highs } = this;
    const { hosts, flights } = space.parts;
    const { flightsAt } = space.transitions;
    space.fingerprintFields(words);
    lows.fill(space.low);
    highs.fill(space.high);
    for (let at = HOSTS; at < words[LENGTH]!; at++) {
      const id = words[at]!;
      const images = at < flightsAt ? this.hosts[id]! : (this.flights[id] ?? this.imagesOfFlight(id));
      const table = at < flightsAt ? hosts : flights;
      for (let i = 0; i < images.length; i++) {
        lows[i]! += table.lows[images[i]!]!;
        highs[i]! += table.highs[images[i]!]!;
      }
    }
    let least = 0;
    for (let i = 1; i < lows.length; i++)
      if (highs[i]! < highs[least]! || (highs[i] === highs[least] && lows[i]! < lows[least]!)) least = i;
    this.low = lows[least]!;
    this.high = highs[least]!;
  }

  private imagesOfFlight(id: number): readonly number[] {
    const { parts } = this.space;
    const { messages } = parts.flights.entries[id]!;
    const images = this.permutations.map((_, i) =>
      parts.flightId(messages.map((each) => this.messages[each]![i]!)),
    );
    setAt(this.flights, id, images);
    return images;
  }

  /** Executes the images of a move, and records the images of its results. */
  private verify({ host, input: id, results }: Move): void {
    const { parts, moves } = this.space;
    const input = parts.inputs.entries[id]!;
    const matched = this.permutations.map((permutation, i) => {
      const imageHost = this.hosts[host]![i]!;
      const image =
        input.kind === "message" ? this.messages[id]![i]! : parts.inputId(renamed(input, permutation));
      const isEnabled = (own: { readonly input: number }): boolean => own.input === image;
      const isSame =
        moves.ownInputs(imageHost).length === moves.ownInputs(host).length &&
        (!(input.kind === "timer" || input.kind === "sync") || moves.ownInputs(imageHost).some(isEnabled));
      const candidates = isSame ? [...moves.find(imageHost, image).results] : [];
      if (candidates.length !== results.length) throw this.asymmetry(input);
      return results.map((result) => this.takeMatch(result, candidates, permutation, input));
    });
    for (const [r, { sent }] of results.entries()) {
      let isConsistent = this.relate(
        this.hosts,
        matched.map((each) => each[r]!.after),
      );
      for (const s of sent.keys()) {
        const images = matched.map((each) => parts.flights.entries[each[r]!.sent[s]!]!.head);
        isConsistent &&= this.relate(this.messages, images);
      }
      if (!isConsistent) throw this.asymmetry(input);
    }
  }

  /** Removes the image of a result from `candidates`, and returns it with its messages in matching order. */
  private takeMatch(
    result: StepResult,
    candidates: StepResult[],
    permutation: readonly Address[],
    input: Input,
  ): Pick<StepResult, "after" | "sent"> {
    const { flights, inputs, hosts } = this.space.parts;
    const shapeOf = (flight: number, rename: (address: Address) => Address): string => {
      const { head, to, link } = flights.entries[flight]!;
      return `${rename(to)} ${link >= 0} ${(inputs.entries[head] as Input & { kind: "message" }).message.kind}`;
    };
    const restOf = (of: StepResult, rename: (address: Address) => Address): string =>
      `${of.events} ${of.sent.length} ${of.watched.map(rename).sort()} ${of.crashed.map(rename).sort()} ${hosts.entries[of.after]!.error === undefined}`;
    const rename = (address: Address): Address => permutation[address]!;
    const hasSameChoices = ({ choices }: StepResult): number => Number(`${choices}` === `${result.choices}`);
    for (const candidate of candidates.toSorted((a, b) => hasSameChoices(b) - hasSameChoices(a))) {
      if (restOf(candidate, Number) !== restOf(result, rename)) continue;
      const left = [...candidate.sent];
      const sent = result.sent.flatMap((flight) => {
        const at = left.findIndex((each) => shapeOf(each, Number) === shapeOf(flight, rename));
        return at < 0 ? [] : left.splice(at, 1);
      });
      if (left.length > 0) continue;
      candidates.splice(candidates.indexOf(candidate), 1);
      return { after: candidate.after, sent };
    }
    throw this.asymmetry(input);
  }

  /** Records the images of a value and of each of those images. Returns false if that contradicts a record. */
  private relate(table: Images, images: readonly number[]): boolean {
    const known = table[images[0]!];
    if (known !== undefined) return known.every((id, i) => id === images[i]);
    return images.every((id, b) => {
      const own = this.products.map((product) => images[product[b]!]!);
      const earlier = table[id];
      if (earlier === undefined) setAt(table, id, own);
      return earlier === undefined || earlier.every((each, i) => each === own[i]);
    });
  }

  private asymmetry(input: Input): AsymmetryError {
    const { name } = this.space.parts.model.processes[input.address]!;
    const step = input.kind === "message" ? `handles "${input.message.kind}"` : `takes a ${input.kind} step`;
    return new AsymmetryError(`the processes are not interchangeable when ${name} ${step}`);
  }
}

/** Keeps the array dense, because V8 would turn a sparse one into a dictionary. */
function setAt(table: Images, id: number, images: readonly number[]): void {
  while (table.length < id) table.push(undefined);
  table[id] = images;
}

function renamed(input: Input, permutation: readonly Address[]): Input {
  const address = permutation[input.address]!;
  return input.kind === "peerCrashed"
    ? { ...input, address, peer: permutation[input.peer]! }
    : { ...input, address };
}

function permutationsOf(count: number, groups: readonly (readonly Address[])[]): Address[][] {
  let permutations = [Array.from({ length: count }, (_, address) => address)];
  for (const group of groups) {
    for (let size = 2; size <= group.length && permutations.length * size <= PERMUTATIONS_MAX; size++) {
      // Swapping the next member with itself or with any earlier one extends the group by that member.
      const last = group[size - 1]!;
      const partners = group.slice(0, size).reverse();
      const smaller = permutations;
      permutations = partners.flatMap((other) =>
        smaller.map((each) => each.with(last, each[other]!).with(other, each[last]!)),
      );
    }
  }
  return permutations;
}
