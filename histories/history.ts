/** A history: the operations that clients ran against shared objects, with their results and times. */

/**
 * The outcome of an operation. `failed` means that it certainly had no effect. `unknown` (Jepsen's `:info`)
 * means that the client got no response, because of a timeout, a crash or the end of the recording. Such an
 * operation may take effect at any time after its invocation, or never.
 */
export type Ending = "ok" | "failed" | "unknown";

/** One operation of a client. */
export interface Operation {
  /** The zero-based position in the source history. Messages refer to the operation by this number. */
  readonly index: number;
  readonly process: string | number;
  /** The operation's name, such as "read" or "append". The model defines the valid names. */
  readonly name: string;
  /** Identifies the object. Objects with different keys are independent. */
  readonly key: string | undefined;
  readonly input: unknown;
  /** The result. Undefined if the operation has no result or its outcome is not `ok`. */
  readonly output: unknown;
  readonly outcome: Ending;
  /** The invocation time, in nanoseconds or as an event position (see `History.clock`). */
  readonly invoked: number;
  /**
   * The return time, in the same unit. Infinite unless the outcome is `ok`. In a prefix of a history
   * (explain.ts), an `ok` operation may also be pending: it need not take effect, but if it does, it must
   * produce its output.
   */
  readonly returned: number;
  /**
   * The value of the completion event, whatever the outcome. For example, a failed poll may have seen
   * records.
   */
  readonly told?: unknown;
  /** The position of the completion event in the source history. */
  readonly endedAt?: number | undefined;
  /** The time at which the client learned that the operation failed, in the unit of `invoked`. */
  readonly ended?: number | undefined;
  /**
   * Other fields of the operation's events, such as `final?` or `rebalance-log`. The completion overrides the
   * invocation. Undefined if there are none.
   */
  readonly fields?: Readonly<Record<string, unknown>> | undefined;
}

/** Whether the operation has a return time, by which it must have taken effect. */
export const hasReturned = ({ returned }: Operation): boolean => Number.isFinite(returned);

/** The unit of `invoked` and `returned`: nanoseconds or event positions. */
export type Clock = "nanos" | "events";

/**
 * The source format of a history. It matters because Jepsen and Porcupine interpret the same events
 * differently (histories/format/meaning.ts). `events` and `operations` are bokisim's own formats.
 */
export type Format = "operations" | "events" | "jepsen" | "jepsen-log" | "porcupine-kv";

/** A parsed and validated history, as returned by `parseHistory` and `historyOf`. */
export interface History {
  readonly operations: readonly Operation[];
  readonly clock: Clock;
  /** Undefined if a program constructed the history directly. */
  readonly format?: Format | undefined;
  /** The file's last record was truncated and has been dropped. */
  readonly isCut?: true;
  /** The log has the layout of the etcd logs in Porcupine, whose conventions differ from Jepsen's. */
  readonly isEtcdLog?: true;
}
