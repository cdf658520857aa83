/**
 * The active network faults, as rules for the messages from some processes to others. All rules that cover a
 * message apply together (docs/reference/kernel.md).
 *
 * A rule samples for every message that it covers, regardless of other rules, and has a separate stream for
 * each pair of processes. Its effect on the n-th message of a pair therefore does not depend on other rules
 * or other traffic.
 */

import type { Address, Tagged } from "../machine.ts";
import type { Endpoint, Link } from "../network/link.ts";
import { log } from "../random/deterministic-math.ts";
import { compile, type Sampler } from "../random/sampling.ts";
import { type RandomState, type RandomStream, streamFor } from "../random/streams.ts";
import { FOREVER, type Nanos } from "../units.ts";
import type { LinkRule } from "./fault.ts";

/** The messages that a rule covers. A message from a process to itself is never covered. */
export interface Coverage {
  readonly from: readonly Address[];
  readonly to: readonly Address[];
  /** Restricts the rule to these directed pairs. Default: all pairs. */
  readonly pairs?: readonly (readonly [from: Address, to: Address])[];
  /** Also covers pipes and loopback, which bypass the network interface (`LinkProfile.local`). */
  readonly local?: boolean;
  /** Restricts the rule to these kinds of message. Default: all kinds. @internal */
  readonly kinds?: readonly string[] | undefined;
}

interface ActiveRule {
  readonly name: string;
  readonly streams: string;
  readonly coverage: Coverage;
  readonly rule: LinkRule;
  readonly from: ReadonlySet<Address>;
  readonly to: ReadonlySet<Address>;
  readonly pairs: ReadonlySet<number> | undefined;
  readonly extra: Sampler | undefined;
}

/** The combined effect of all rules on one message. @internal */
export interface Fate {
  lost: boolean;
  /** Whether packet loss applies. `lostPackets` samples it, once per transmission. */
  mayLosePackets: boolean;
  reorder: boolean;
  slowdown: number;
  extraNanos: number;
  /** For a corrupted message, the stream from which to sample the corruption. */
  corruptedBy: RandomStream | undefined;
  /** The delay of each duplicate after the original. */
  readonly copiesAfterNanos: Nanos[];
}

/** Packs two addresses into one number. Addresses stay far below this. */
const PAIR = 2 ** 26;

const covers = (active: ActiveRule, link: Link, from: Endpoint, to: Endpoint): boolean =>
  (!link.local || active.coverage.local === true) &&
  active.from.has(from.address) &&
  active.to.has(to.address) &&
  active.pairs?.has(from.address * PAIR + to.address) !== false;

/**
 * Samples the number of successes in `trials`. It skips from one occurrence of the rarer outcome to the next, so
 * a message of many packets needs few random numbers.
 */
function binomial(stream: RandomStream, trials: number, probability: number): number {
  if (trials === 1) return stream.uniform() < probability ? 1 : 0;
  if (probability > 0.5) return trials - binomial(stream, trials, 1 - probability);
  const logMiss = log(1 - probability);
  if (trials === 0 || !(logMiss < 0)) return 0;
  let successes = 0;
  for (let tried = 0; ; successes++) {
    tried += 1 + Math.floor(log(1 - stream.uniform()) / logMiss);
    if (tried > trials) return successes;
  }
}

/** @internal */
export class LinkRules {
  private readonly seed: string;
  private readonly rules: ActiveRule[] = [];
  /**
   * Streams by prefix and pair. They outlive their rules, so that a recurring rule does not repeat its
   * samples.
   */
  private readonly streams = new Map<string, Map<number, { name: string; stream: RandomStream }>>();
  /** Reused for every message, so it is valid only until the next call of `fateOf`. */
  private readonly fate: Fate = {
    lost: false,
    mayLosePackets: false,
    reorder: false,
    slowdown: 1,
    extraNanos: 0,
    corruptedBy: undefined,
    copiesAfterNanos: [],
  };

  /** The names of the rules that have changed the fate of a message. */
  readonly effective = new Set<string>();

  constructor(seed: string) {
    this.seed = seed;
  }

  get count(): number {
    return this.rules.length;
  }

  /** `streams` is the prefix of the rule's stream names: the pair a, b uses `${streams} a>b`. */
  add(name: string, streams: string, coverage: Coverage, rule: LinkRule): void {
    const { from, to, pairs } = coverage;
    if (!this.streams.has(streams)) this.streams.set(streams, new Map());
    this.rules.push({
      name,
      streams,
      coverage,
      rule,
      from: new Set(from),
      to: new Set(to),
      pairs: pairs && new Set(pairs.map(([a, b]) => a * PAIR + b)),
      extra: rule.extraLatency && compile(rule.extraLatency),
    });
  }

  remove(name: string): void {
    const at = this.rules.findIndex((each) => each.name === name);
    if (at >= 0) this.rules.splice(at, 1);
  }

  /** Returns the effect on the next message of this link, or undefined if no rule covers it. */
  fateOf(link: Link, from: Endpoint, to: Endpoint, message: Tagged, sentNanos: Nanos): Fate | undefined {
    if (from.address === to.address) return undefined;
    let fate: Fate | undefined;
    let releaseNanos = sentNanos;
    for (const active of this.rules) {
      if (!covers(active, link, from, to)) continue;
      if (active.coverage.kinds?.includes(message.kind) === false) continue;
      fate ??= this.cleanFate();
      this.applyRule(fate, active, link, from, to);
      releaseNanos = Math.max(releaseNanos, active.rule.heldUntilNanos ?? 0);
    }
    if (fate !== undefined && releaseNanos > sentNanos) {
      const { expiresNanos = FOREVER } = message as { readonly expiresNanos?: Nanos };
      if (expiresNanos <= releaseNanos) fate.lost = true;
      fate.extraNanos += releaseNanos - sentNanos;
    }
    return fate;
  }

  /** Returns how many of `count` packets the active rules drop. */
  lostPackets(link: Link, from: Endpoint, to: Endpoint, count: number): number {
    let left = count;
    for (const active of this.rules) {
      const share = active.rule.packetLossShare;
      if (share === undefined || !covers(active, link, from, to)) continue;
      const lost = binomial(this.streamOf(active.streams, from, to), left, share);
      if (lost > 0) this.effective.add(active.name);
      left -= lost;
    }
    return count - left;
  }

  /** Samples the round trip of a link that loses packets, with the delays that rules add in each direction. */
  roundTripNanos(link: Link, from: Endpoint, to: Endpoint): number {
    const lossy = this.rules.find(
      (each) => each.rule.packetLossShare !== undefined && covers(each, link, from, to),
    )!;
    const stream = this.streamOf(lossy.streams, from, to);
    let nanos = link.sampler.draw(stream) + link.sampler.draw(stream);
    for (const active of this.rules) {
      // A delay of some kinds of message stands for a slow service, and does not delay acknowledgements.
      if (active.extra === undefined || active.coverage.kinds !== undefined) continue;
      if (covers(active, link, from, to)) nanos += active.extra.draw(stream);
      if (covers(active, link, to, from)) nanos += active.extra.draw(stream);
    }
    return nanos;
  }

  /** Whether a message that arrives now survives an earlier crash of its receiver. */
  outlivesRestart(link: Link, from: Endpoint, to: Endpoint): boolean {
    const active = this.rules.find((each) => each.rule.outlivesRestart && covers(each, link, from, to));
    if (active === undefined || from.address === to.address) return false;
    this.effective.add(active.name);
    return true;
  }

  private cleanFate(): Fate {
    const { fate } = this;
    fate.lost = false;
    fate.mayLosePackets = false;
    fate.reorder = false;
    fate.slowdown = 1;
    fate.extraNanos = 0;
    fate.corruptedBy = undefined;
    fate.copiesAfterNanos.length = 0;
    return fate;
  }

  private applyRule(
    fate: Fate,
    { name, rule, streams, extra }: ActiveRule,
    link: Link,
    from: Endpoint,
    to: Endpoint,
  ): void {
    const { lossShare, corruptShare, duplicateShare } = rule;
    if (rule.blocked === true) fate.lost = true;
    if (rule.packetLossShare !== undefined) fate.mayLosePackets = true;
    if (rule.reorder === true) fate.reorder = true;
    if (rule.slowdown !== undefined) fate.slowdown *= rule.slowdown;
    if (
      rule.blocked === true ||
      rule.reorder === true ||
      (rule.slowdown ?? rule.heldUntilNanos ?? extra) !== undefined
    )
      this.effective.add(name);
    if ((lossShare ?? corruptShare ?? duplicateShare ?? extra) === undefined) return;
    const stream = this.streamOf(streams, from, to);
    if (this.hits(name, stream, lossShare)) fate.lost = true;
    if (extra !== undefined) fate.extraNanos += extra.draw(stream);
    if (this.hits(name, stream, duplicateShare)) fate.copiesAfterNanos.push(link.sampler.draw(stream));
    if (this.hits(name, stream, corruptShare)) fate.corruptedBy ??= stream;
  }

  private hits(name: string, stream: RandomStream, probability: number | undefined): boolean {
    if (probability === undefined || stream.uniform() >= probability) return false;
    this.effective.add(name);
    return true;
  }

  private streamOf(prefix: string, from: Endpoint, to: Endpoint): RandomStream {
    const streams = this.streams.get(prefix)!;
    const pair = from.address * PAIR + to.address;
    let known = streams.get(pair);
    if (known === undefined) {
      const name = `${prefix} ${from.name}>${to.name}`;
      known = { name, stream: streamFor(this.seed, name) };
      streams.set(pair, known);
    }
    return known.stream;
  }

  save(): object {
    return {
      rules: this.rules.map(({ name, streams, coverage, rule }) => ({ name, streams, coverage, rule })),
      streams: [...this.streams].map(([prefix, streams]) => [
        prefix,
        [...streams].map(([pair, { name, stream }]) => [pair, name, stream.save()]),
      ]),
    };
  }

  restore(saved: object): void {
    const { rules, streams } = saved as {
      rules: { name: string; streams: string; coverage: Coverage; rule: LinkRule }[];
      streams: [string, [number, string, RandomState][]][];
    };
    this.streams.clear();
    for (const [prefix, ofPairs] of streams) {
      const restored = new Map<number, { name: string; stream: RandomStream }>();
      for (const [pair, name, state] of ofPairs) {
        const stream = streamFor(this.seed, name);
        stream.restore(state);
        restored.set(pair, { name, stream });
      }
      this.streams.set(prefix, restored);
    }
    this.rules.length = 0;
    for (const { name, streams: prefix, coverage, rule } of rules) this.add(name, prefix, coverage, rule);
  }
}
