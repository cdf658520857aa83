/** Describes the findings of rules.ts in terms of a history's operations. */

import type { AnomalyCase } from "../checker.ts";
import { hasReturned, type Operation } from "../history.ts";
import { NO_APPEND, type Records } from "./records.ts";
import { ANY_TAG, type BrokenRule, type Skipped } from "./rules.ts";
import type { Session } from "./sessions.ts";

/** The names of the anomalies, most severe first. */
export const ANOMALIES = [
  "duplicate-seqnum",
  "duplicate-record",
  "unexpected-record",
  "reordered-append",
  "stale-read",
  "skipped-record",
  "wrong-record",
  "trimmed-record",
] as const;

export interface Explained {
  readonly name: (typeof ANOMALIES)[number];
  readonly example: AnomalyCase;
}

const nameOf = ({ index, name }: Operation): string => `operation ${index} (${name})`;

function explained(
  name: Explained["name"],
  message: string,
  involved: readonly (Operation | undefined)[],
): Explained {
  const operations = [...new Set(involved)]
    .filter((each) => each !== undefined)
    .sort((a, b) => a.invoked - b.invoked);
  return { name, example: { message: `${message[0]!.toUpperCase()}${message.slice(1)}.`, operations } };
}

export class Explainer {
  private readonly records: Records;
  private readonly sessions: ReadonlyMap<Operation, Session>;
  private readonly trims: readonly Operation[];
  /** The operations that returned each seqnum, in order of their returns. */
  private readonly returning = new Map<number, Operation[]>();

  constructor(operations: readonly Operation[], records: Records, sessions: ReadonlyMap<Operation, Session>) {
    this.records = records;
    this.sessions = sessions;
    const returned = operations.filter(hasReturned).sort((a, b) => a.returned - b.returned);
    this.trims = returned.filter(({ name }) => name === "trim");
    for (const operation of returned) {
      const seqnum = records.returnedBy(operation);
      if (seqnum === undefined) continue;
      if (!this.returning.has(seqnum)) this.returning.set(seqnum, []);
      this.returning.get(seqnum)!.push(operation);
    }
  }

  /** Explains what is wrong with the record at `seqnum` that `operation` returned. `id` identifies its append. */
  finding(operation: Operation, finding: BrokenRule, seqnum: number, id: number): Explained {
    const { records } = this;
    const append = id === NO_APPEND ? undefined : this.appendOf(id, seqnum);
    const ofAppend =
      append === undefined || append === operation ? "" : ` with the data of ${nameOf(append)}`;
    const returned = `${nameOf(operation)} returned seqnum ${records.textOf(seqnum)}${ofAppend}`;
    const because = (name: Explained["name"], why: string, ...others: (Operation | undefined)[]): Explained =>
      explained(name, `${returned}, but ${why}`, [operation, append, ...others]);
    switch (finding.kind) {
      case "seqnumTaken": {
        const other = this.appendOf(finding.other, seqnum);
        const why = `the record of ${nameOf(other)} already has that seqnum`;
        return because("duplicate-seqnum", why, other, this.firstToSee(seqnum));
      }
      case "secondSeqnum": {
        const first = this.firstToSee(finding.earlier);
        const why = `${nameOf(first)} returned seqnum ${records.textOf(finding.earlier)} for the same record`;
        return because("duplicate-record", why, first);
      }
      case "neverAppended":
        if (append !== undefined) return because("unexpected-record", "that append began only afterwards");
        return because(
          "unexpected-record",
          "no append wrote that record",
          records.known.get(seqnum)?.writers[0],
        );
      case "discarded":
        return because("unexpected-record", "that append failed");
      case "wrongLogBook":
      case "wrongTags":
        throw new Error(
          `${finding.kind} cannot occur, because a record's LogBook and tags come from its append`,
        );
      case "outOfOrder": {
        const first = this.firstToSee(finding.floor);
        const why = `${nameOf(first)} had returned seqnum ${records.textOf(finding.floor)} before the append began`;
        return because("reordered-append", why, first);
      }
      case "wrongSide":
        return because(
          "wrong-record",
          `it asked for ${SIDES[operation.name]} ${records.textOf(records.askedBy(operation))}`,
        );
      case "lacksTag":
        return because("wrong-record", "that record lacks the requested tag");
      case "trimmed": {
        const trim = this.trimOf(operation, seqnum);
        return because("trimmed-record", `its call knew that ${nameOf(trim)} had trimmed that record`, trim);
      }
    }
  }

  skipped(read: Operation, { rule, seqnum }: Skipped): Explained {
    const { records } = this;
    const found = records.returnedBy(read);
    const append = records.known.get(seqnum)?.writers[0];
    // The seqnum of an append with an unknown outcome is known only from a read.
    const source = append?.outcome === "ok" ? append : this.firstToSee(seqnum);
    const result = found === undefined ? "nothing" : `seqnum ${records.textOf(found)}`;
    const missed = `${nameOf(read)} returned ${result} and missed seqnum ${records.textOf(seqnum)} of ${nameOf(append ?? source)}`;
    if (rule === "H3")
      return explained("skipped-record", `${missed}, which precedes its result`, [read, append, source]);
    const { seen, witness } = this.sessions.get(read)!;
    const why = `its call had already seen the log up to seqnum ${records.textOf(seen.newest)} in ${nameOf(witness!)}`;
    return explained("stale-read", `${missed}, although ${why}`, [read, append, source, witness]);
  }

  private appendOf(id: number, seqnum: number): Operation {
    return this.records.appends[id] ?? this.records.known.get(seqnum)!.writers[0]!;
  }

  private firstToSee(seqnum: number): Operation {
    return this.returning.get(seqnum)![0]!;
  }

  /** Returns a trim that hid the record before the read began, if possible one of the same process. */
  private trimOf(read: Operation, seqnum: number): Operation {
    const { records, sessions } = this;
    const hiding = this.trims.filter(
      (trim) =>
        trim.returned <= read.invoked &&
        [ANY_TAG, records.tagOf(read)].includes(records.tagOf(trim)) &&
        seqnum < records.askedBy(trim) &&
        seqnum <= sessions.get(trim)!.seen.newest,
    );
    return hiding.findLast(({ process }) => process === read.process) ?? hiding.at(-1)!;
  }
}

const SIDES: Readonly<Record<string, string>> = {
  read: "the record at",
  readNext: "a record at or after",
  readPrev: "a record at or before",
};
