/**
 * In EDN, the keyword `:a`, the symbol `a`, the character `\a` and the string `"a"` are different values.
 * Models, options and JSON output all expect plain strings, so each is read as `a` unless that would confuse
 * it with a string of the same file. It then keeps its prefix: `:a`, `'a` or `\a`.
 */

/** Matches at every quote, so it finds every string without having to know where strings begin. */
const STRING = /"(?=([^"\\\s]+)")/g;

/** Names that models look for at the start of a vector or as the key of a map. They never keep a prefix. */
const LABELS = new Set([
  "r",
  "w",
  "append",
  "read",
  "write",
  "send",
  "poll",
  "from",
  "to",
  "old",
  "new",
  "seqnum",
  "data",
  "tag",
  "tags",
]);

export class Keywords {
  private text = "";
  private strings: ReadonlySet<string> | undefined;
  /** A name is spelled the same way throughout a file, even if a later part has a string that equals it. */
  private readonly spellings = new Map<string, string>();

  /** Announces the next part of the file. */
  enter(text: string): void {
    this.text = text;
    this.strings = undefined;
  }

  spell(prefix: string, name: string, mayBeLabel: boolean): string {
    if (mayBeLabel && LABELS.has(name)) return name;
    const written = prefix + name;
    let spelling = this.spellings.get(written);
    if (spelling === undefined) {
      this.strings ??= new Set(Array.from(this.text.matchAll(STRING), ([, string]) => string!));
      const isTaken =
        this.strings.has(name) || [":", "'", "\\"].some((each) => this.spellings.has(each + name));
      spelling = isTaken ? written : name;
      this.spellings.set(written, spelling);
    }
    return spelling;
  }
}
