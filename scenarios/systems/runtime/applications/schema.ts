/**
 * The schema of application files (docs/guides/applications.md). The loader and the reference page both
 * derive from it. compile.ts resolves the names that a file uses.
 */

import { z } from "zod";
import {
  type ClientNumber,
  LANGUAGES,
  LOG_OPERATIONS,
  LOG_PLACES,
  type LogOperationName,
  type LogPlace,
  RECORDED_DURATION,
  STORE_KINDS,
  VARIABLE_MAX,
} from "../../../../models/applications/application.ts";
import type { Distribution } from "../../../../sim/random/distribution.ts";
import {
  distributionFrom,
  distributionKinds,
  plainDistribution,
  type WrittenDistribution,
} from "../../../format/distribution-field.ts";
import { TIMES } from "../../../format/distribution-fields.ts";
import {
  choice,
  count,
  type FieldDoc,
  foundMessage,
  onOff,
  orUnlimited,
  quantity,
  scalar,
  text,
  weight,
  word,
  wrong,
} from "../../../format/fields.ts";
import { shown } from "../../../format/problems.ts";
import {
  AMOUNT,
  type Parsed,
  parseQuantity,
  parseShare,
  RATE,
  SIZE,
  TIME,
} from "../../../format/quantity.ts";
import type { Format } from "../../../format/schemas/json-schema.ts";
import { formatOf } from "../../../format/zod-format.ts";
import { instanceFields } from "../schema-instances.ts";
import { genericStoreFields, policyFields, serviceFields, type WrittenPolicy } from "../services/schema.ts";

const NAME = /^[A-Za-z][\w-]*$/;
const METHOD = /^[A-Za-z][\w-]*\.[A-Za-z][\w-]*$/;
const PROGRAM = /^[A-Za-z][\w-]*(\.[A-Za-z][\w-]*)?$/;
const NO_NAME = "is not a valid name; use the letters a to z, digits, dashes and underscores";
const ONE_LINE = /^[^\r\n]*$/;

/** A product of numbers and variable names. */
export type WrittenAmount = readonly (number | string)[];

type ParseText = (found: string) => Parsed<number>;

/** The JSON Schema of a number or a variable in a product. */
const FACTOR_SCHEMA = { kind: "amount", type: ["number", "string"] };

const NO_AMOUNT = wrong("is not a number, a variable, or a list of those to multiply");

/**
 * Returns the schema of an amount: a number, a variable, or a list of those to multiply. `parse` handles
 * strings that are not variable names.
 */
function amount(doc: FieldDoc, parse: ParseText = () => NO_AMOUNT) {
  return scalar(
    { ...doc, kind: "amount", type: ["number", "string", "array"], items: FACTOR_SCHEMA },
    2,
    (found): Parsed<WrittenAmount> => {
      const factors = (Array.isArray(found) ? found : [found]).map((each) => factorOf(each, parse));
      if (factors.length === 0) return NO_AMOUNT;
      const invalid = factors.find((each) => !each.ok);
      if (invalid !== undefined) return invalid;
      return { ok: true, value: factors.flatMap((each) => (each.ok ? [each.value] : [])) };
    },
  );
}

/** Parses one factor of an amount. */
function factorOf(found: unknown, parse: ParseText): Parsed<number | string> {
  if (typeof found === "number" && Number.isFinite(found))
    return found >= 0 ? { ok: true, value: found } : wrong("must not be negative");
  if (typeof found !== "string") return NO_AMOUNT;
  return NAME.test(found) ? { ok: true, value: found } : parse(found);
}

const bytesOf: ParseText = (found) => parseQuantity(SIZE, found);
/** Parses an amount of work, which may be a size. A time suggests that the user wants a `cpu` step. */
const workOf: ParseText = (found) =>
  parseQuantity(TIME, found).ok
    ? wrong(`is a time, but work takes amounts; for a known CPU time, use the step "cpu: ${found}"`)
    : bytesOf(found);
const bytes = (description: string, value: string) =>
  amount({ description: `${description} May be a variable or a product.` }, bytesOf).prefault(value);

const VALUE_MOST = [VARIABLE_MAX, "1,000,000,000"] as const;

/** An integer, optionally written as a size with a unit. */
export const value = (doc: FieldDoc) => quantity(AMOUNT, doc, { max: VALUE_MOST });

function parseValue(written: string): Parsed<number> {
  const parsed = parseQuantity(AMOUNT, written);
  return parsed.ok && parsed.value > VARIABLE_MAX ? wrong(`must be at most ${VALUE_MOST[1]}`) : parsed;
}

/** The distribution of a variable, whose values are non-negative integers. */
const valueFields = z
  .union([
    plainDistribution(AMOUNT, parseValue),
    choice(
      {
        integer: z
          .tuple([value({ description: "Minimum." }), value({ description: "Maximum." })])
          .check(({ value: [low, high], issues }) => {
            if (low <= high) return;
            issues.push({
              code: "custom",
              input: low,
              message: "the minimum must not be greater than the maximum",
            });
          })
          .meta({
            description: "Uniform over the integers in an inclusive range: `integer: [1, 6]`.",
            formerName: "whole",
          }),
        geometric: scalar(
          {
            kind: "number",
            type: "number",
            minimum: 0,
            description: "Geometric distribution over 0, 1, 2, ... with this mean.",
          },
          1,
          (found) =>
            typeof found === "number" && found > 0 && found <= VARIABLE_MAX
              ? { ok: true, value: found }
              : wrong(`is not a mean greater than 0 and at most ${VALUE_MOST[1]}`),
        ),
        weighted: z
          .record(z.string(), weight({ description: "Relative weight of this value." }))
          .transform((written, context): Distribution => {
            const weights = Object.values(written);
            const complain = (message: string) => context.addIssue({ code: "custom", message });
            if (!weights.some((each) => each > 0))
              complain("at least one value must have a weight greater than 0");
            const parts = Object.keys(written).map((name): Distribution => {
              const parsed = parseValue(name);
              if (!parsed.ok) complain(foundMessage(name, parsed.reason));
              return { kind: "constant", value: parsed.ok ? parsed.value : 0 };
            });
            return { kind: "mixture", weights, parts };
          })
          .meta({ description: "Values with their relative weights: `weighted: {0: 48%, 5: 52%}`." }),
        client: count(
          {
            description:
              "The index of the closed-loop client, modulo this number. With other arrival processes, the index of the request is used.",
          },
          1,
          VARIABLE_MAX,
        ),
        ...distributionKinds(AMOUNT),
      },
      { description: "A distribution." },
    ).transform((written): Distribution | ClientNumber => {
      if (written.client !== undefined) return { kind: "client", count: written.client };
      if (written.integer !== undefined) {
        const [low, high] = written.integer;
        return { kind: "uniform", low, high: high + 1 };
      }
      if (written.geometric !== undefined) {
        return { kind: "exponential", mean: 1 / Math.log(1 + 1 / written.geometric) };
      }
      return written.weighted ?? distributionFrom(written as WrittenDistribution);
    }),
  ])
  .meta({ id: "value", description: "An integer, or a distribution of integers." });

/** A distribution of times, and the amount that each sample is multiplied by. */
export interface WrittenDuration {
  readonly nanos: Distribution;
  readonly times: WrittenAmount;
}

/** As a time: the duration that the replayed call has in its recording. */
const RECORDED = "recorded";
const ONE_NANOSECOND: Distribution = { kind: "constant", value: 1 };

/**
 * Returns the schema of a duration: a time or distribution, or a list of one time and the factors to multiply
 * it by.
 */
const duration = (description: string): z.ZodType<WrittenDuration> =>
  z
    .union([
      TIMES.transform((nanos): WrittenDuration => ({ nanos, times: [] })),
      z
        .literal(RECORDED)
        .transform((): WrittenDuration => ({ nanos: ONE_NANOSECOND, times: [RECORDED_DURATION] }))
        .meta({
          kind: "word",
          enum: [RECORDED],
          description: "The duration of the replayed call; see docs/reference/recordings.md.",
        }),
      z
        .array(z.unknown().meta({ anyOf: [FACTOR_SCHEMA, { $ref: `#/$defs/${TIMES.meta()!.id}` }] }))
        .transform((written, context): WrittenDuration => {
          const times: (number | string)[] = [];
          const nanos: Distribution[] = [];
          const complain = (message: string) => context.addIssue({ code: "custom", message });
          for (const each of written) {
            const factor = factorOf(each, () => NO_AMOUNT);
            const time = factor.ok ? undefined : TIMES.safeParse(each);
            if (factor.ok) times.push(factor.value);
            else if (time!.success) nanos.push(time!.data);
            else complain(`found ${shown(each)}, which is not a time, a number or a variable`);
          }
          if (nanos.length === 0 && times.includes(RECORDED)) {
            times[times.indexOf(RECORDED)] = RECORDED_DURATION;
            nanos.push(ONE_NANOSECOND);
          }
          if (nanos.length !== 1 && context.issues.length === 0) {
            complain(
              `found a list with ${nanos.length === 0 ? "no time" : "several times"}; a product is written as [2ms, pages]`,
            );
          }
          return { nanos: nanos[0]!, times };
        })
        .meta({
          kind: "product",
          description: "A list of one time and the numbers and variables to multiply it by.",
        }),
    ])
    .meta({ description });

export interface WrittenCall extends WrittenPolicy {
  readonly to: string;
  readonly input: WrittenAmount;
}

export interface WrittenStore extends WrittenPolicy {
  readonly to: string;
  readonly command: string;
  readonly units: WrittenAmount;
  readonly request: WrittenAmount;
  readonly reply: WrittenAmount;
  readonly arrivalOf?: number | undefined;
  readonly latency?: WrittenDuration | undefined;
}

export interface WrittenLogStep {
  readonly operation: LogOperationName;
  readonly tag: WrittenAmount;
  readonly size: WrittenAmount;
  readonly at?: LogPlace | undefined;
}

export interface WrittenRun {
  readonly program: string;
  readonly with: Readonly<Record<string, WrittenAmount>>;
}

/** A parsed step. Exactly one field is set. */
export interface WrittenStep {
  readonly work?: Readonly<Record<string, WrittenAmount>> | undefined;
  readonly cpu?: WrittenDuration | undefined;
  readonly sleep?: WrittenDuration | undefined;
  readonly call?: WrittenCall | undefined;
  readonly callAsync?: WrittenCall | undefined;
  readonly store?: WrittenStore | undefined;
  readonly publish?:
    | { readonly to: string; readonly size: WrittenAmount; readonly wait: boolean }
    | undefined;
  readonly fail?: WrittenAmount | undefined;
  readonly log?: WrittenLogStep | undefined;
  readonly run?: WrittenRun | undefined;
  readonly parallel?: readonly (readonly WrittenStep[])[] | undefined;
  readonly branch?:
    | {
        readonly share: WrittenAmount;
        readonly steps: readonly WrittenStep[];
        readonly otherwise: readonly WrittenStep[];
      }
    | undefined;
  readonly ifLast?: readonly WrittenStep[] | undefined;
  readonly once?: readonly WrittenStep[] | undefined;
  readonly repeat?: { readonly times: WrittenAmount; readonly steps: readonly WrittenStep[] } | undefined;
  readonly sample?: Readonly<Record<string, Distribution | ClientNumber>> | undefined;
}

const methodName = text(
  { description: "A method, such as `Text.Upload`." },
  METHOD,
  "Text.Upload",
  "is not a method, such as Text.Upload",
);

const call = (description: string, more: object = {}): z.ZodType<WrittenCall> =>
  z
    .union([
      methodName.transform((to): WrittenCall => ({ to, input: [64] })),
      z.strictObject({ to: methodName, input: bytes("Size of the input.", "64B"), ...more }),
    ])
    .meta({ description });

const programName = text(
  { description: "Name of the program." },
  PROGRAM,
  "queue.push",
  "is not the name of a program, such as queue.push",
);

/** Parses a program argument. Sizes become bytes, and times become nanoseconds. */
const argumentOf: ParseText = (found) => {
  const time = parseQuantity(TIME, found);
  return time.ok ? time : parseQuantity(SIZE, found);
};

const steps: z.ZodType<readonly WrittenStep[]> = z
  .array(z.lazy(() => step))
  .meta({ id: "steps", description: "Steps that run in sequence." });

const step: z.ZodType<WrittenStep> = choice(
  {
    work: z.record(z.string(), amount({ description: "Amount of this kind of work." }, workOf)).meta({
      description:
        "Computation given as amounts of calibrated kinds of work, such as `work: {regexScan: [2, text]}`.",
    }),
    cpu: duration(
      "Computation that takes this much CPU time in any language: `2ms`, a distribution, or a product such as `[2ms, pages]`.",
    ),
    sleep: duration("Waits this long without using the CPU. The worker stays occupied."),
    call: call("Calls a method and waits for its result.", policyFields),
    callAsync: call("Calls a method and continues as soon as the call has been accepted."),
    store: z
      .strictObject({
        to: text({ description: "Name of the store." }, NAME, "users-redis", "is not the name of a store"),
        command: text({ description: "The command to send." }, NAME, "get", "is not the name of a command"),
        units: amount({
          description:
            "The size of the command in its own unit, such as pipelined commands, documents or items.",
        }).prefault(1),
        request: bytes("Size of the request.", "64B"),
        reply: bytes("Size of the reply.", "64B"),
        arrivalOf: count(
          {
            description:
              "Counts this request towards a join: the store expects this many such requests per client request. See `ifLast`.",
            otherwise: "not counted",
          },
          1,
          1_000,
        ).optional(),
        latency: duration(
          "For a `generic` store: the latency of this request, which replaces the store's `latency`.",
        ).optional(),
        ...policyFields,
      })
      .meta({ description: "Sends one request to a stateful service and waits for the reply." }),
    publish: z
      .strictObject({
        to: text({ description: "Name of the queue." }, NAME, "timeline-queue", "is not the name of a queue"),
        size: bytes("Size of the message.", "256B"),
        wait: onOff({
          description: "Wait until the queue has accepted the message. If off, it is sent in the background.",
        }).prefault("on"),
      })
      .meta({ description: "Publishes a message to a queue." }),
    fail: amount(
      { description: "Fails with this probability, as if the code had thrown an exception." },
      parseShare,
    ),
    log: z
      .strictObject({
        operation: word({ description: "The log operation." }, LOG_OPERATIONS),
        tag: amount({
          description:
            "The tag to append with or to filter by. 0 appends without a tag, and matches all records.",
        }).prefault(0),
        size: bytes("Size of the appended record or auxiliary data.", "1KiB"),
        at: word(
          {
            description:
              "The position: before or after all records (`start`, `tail`), the record that this method last appended (`appended`) or last read (`found`), or just after the latter (`afterFound`).",
            formerValues: { behindFound: "afterFound" },
            otherwise:
              "`tail` for `readPrev` and `checkTail`, `found` for `setAuxData` and `trim`, otherwise `start`",
          },
          LOG_PLACES,
        ).optional(),
      })
      .meta({
        description:
          "Performs one shared-log operation and waits for its result. Needs the system `nightcore-boki`.",
      }),
    run: z
      .union([
        programName.transform((program): WrittenRun => ({ program, with: {} })),
        z.strictObject({
          program: programName,
          with: z
            .record(
              z.string(),
              amount({ description: "A number, size, time, variable or product." }, argumentOf),
            )
            .meta({ description: "Arguments that override the program's defaults." })
            .prefault({}),
        }),
      ])
      .meta({ description: "Runs a program: a built-in one such as `queue.push`, or your own." }),
    parallel: z.array(steps).min(1, { error: "must have at least one branch" }).meta({
      description: "Runs several lists of steps concurrently, and waits for all of them.",
    }),
    branch: z
      .strictObject({
        share: amount(
          {
            description:
              "Probability of running `steps`. For a variable that holds a percentage, write `[0.01, name]`.",
          },
          parseShare,
        ),
        steps: steps.meta({ description: "The steps to run if the branch is taken." }),
        otherwise: steps.meta({ description: "The steps to run otherwise." }).prefault([]),
      })
      .meta({ description: "Chooses at random between two lists of steps." }),
    ifLast: steps.meta({
      description:
        "Runs these steps if the latest `store` step with `arrivalOf` was the last request of its join.",
    }),
    once: steps.meta({ description: "Runs these steps only the first time that each worker reaches them." }),
    repeat: z
      .strictObject({
        times: amount({ description: "Number of iterations, rounded down. At most 1,000,000." }),
        steps: steps.meta({ description: "The steps of each iteration." }),
      })
      .meta({ description: "Runs steps several times in sequence." }),
    sample: z.record(z.string(), valueFields).meta({
      formerName: "draw",
      description: "Samples variables for the following steps and the methods that they call.",
    }),
  },
  { description: "One step.", id: "step" },
) as z.ZodType<WrittenStep>;

const functionFields = z.strictObject({
  language: word({ description: "The function's programming language. `java` has the costs of `go`." }, [
    ...LANGUAGES,
    "java",
  ]),
  minWorkers: count(
    { description: "Minimum number of workers per node.", otherwise: "4 initial workers and no minimum" },
    0,
    16_383,
  ).optional(),
  maxWorkers: orUnlimited(
    count(
      {
        description: "Maximum number of workers per node, or `unlimited`. 0 means the same.",
        otherwise: "unlimited",
      },
      0,
      16_383,
    ),
    0,
  ).optional(),
  ...serviceFields,
  ...instanceFields,
  methods: z
    .record(
      z.string(),
      z.strictObject({
        output: bytes("Size of the output.", "64B"),
        steps: steps.meta({ description: "The method's body." }).prefault([]),
      }),
    )
    .meta({ description: "The function's methods, by name." }),
});

export const applicationFields = z
  .strictObject({
    name: text({ description: "Name of the application." }, NAME, "guestbook", NO_NAME),
    summary: text(
      { description: "One-line description." },
      ONE_LINE,
      "Notes and their readers",
      "is not one line of text",
    ).prefault(""),
    variables: z
      .record(z.string(), valueFields)
      .meta({ description: "Variables that are sampled for each request, in this order." })
      .prefault({}),
    stores: z
      .record(
        z.string(),
        z.strictObject({
          kind: word(
            {
              description:
                "The kind of service, which determines its commands and their costs. A `generic` store accepts any command and has a measured `latency`.",
            },
            [...STORE_KINDS, "generic"],
          ),
          ...genericStoreFields,
          machine: text(
            {
              description:
                "Name of the host. Services with the same host name share it. A `generic` store always has a dedicated host.",
            },
            NAME,
            "cache",
            NO_NAME,
          ).prefault("stores"),
          items: z
            .record(
              z.string(),
              count({ description: "Number of items, with the keys 1, 2 and so on." }, 0, 1_000_000),
            )
            .meta({
              description: "For `dynamodb`: the initial number of items in each table.",
            })
            .prefault({}),
        }),
      )
      .meta({ description: "Stateful services." })
      .prefault({}),
    queues: z
      .record(
        z.string(),
        z.strictObject({
          machine: text(
            { description: "Name of the host that runs the queue and its consumer." },
            NAME,
            "queues",
            NO_NAME,
          ).prefault("queues"),
          consumer: z
            .strictObject({
              name: text({ description: "Name of the consumer." }, NAME, "TimelineWriter", NO_NAME),
              threads: count(
                { description: "Number of messages processed concurrently." },
                1,
                10_000,
              ).prefault(1),
              steps: steps.meta({
                description:
                  "The steps to run for each message. Calls enter through the gateway, like external calls.",
              }),
            })
            .meta({ description: "The process that consumes the queue's messages." }),
        }),
      )
      .meta({ description: "Message queues." })
      .prefault({}),
    functions: z.record(z.string(), functionFields).meta({ description: "The functions, by name." }),
    requests: z
      .record(
        z.string(),
        z
          .strictObject({
            call: call("The method that the client calls directly.").optional(),
            web: steps.optional().meta({
              description:
                "The steps that a web server runs for the request. Its calls enter through the gateway.",
            }),
            input: bytes("Size of the client's request.", "256B"),
          })
          .check(({ value, issues }) => {
            if ((value.call === undefined) === (value.web === undefined)) {
              issues.push({ code: "custom", input: value, message: 'needs either "call" or "web"' });
            }
          }),
      )
      .meta({ description: "The kinds of client request, by name." }),
    logBook: amount({
      description: "Number of the LogBook that a request's calls use, rounded down.",
    }).prefault(1),
    mixes: z
      .record(z.string(), z.record(z.string(), weight({ description: "Relative weight of the request." })))
      .meta({
        description:
          "Named request mixes. A workload selects one with `mix`, or gets the one named `default`.",
      })
      .prefault({}),
    recorded: z
      .strictObject({
        rates: z
          .array(quantity(RATE, { description: "Requests per second." }, { positive: true }))
          .meta({ description: "The load of each recording. Empty if it is unknown." })
          .prefault([]),
        resources: word(
          {
            description:
              "Where the functions' replicas, cores and workers come from. Write `known` if you have set the real ones.",
          },
          ["assumed", "fitted", "known"],
        ).prefault("assumed"),
      })
      .meta({
        description:
          "The loads at which the times were measured. Results warn about higher loads. `bokisim import` writes this section.",
      })
      .optional(),
  })
  .meta({
    title: "bokisim application",
    description: "Functions, the services that they use, and the requests that clients send.",
  });

export type ApplicationFields = z.output<typeof applicationFields>;

export const applicationFormat: Format = formatOf(applicationFields);
