/**
 * The form of application files (docs/guides/applications.md). This is its only definition: the loader reads with it, and the reference
 * page is made from it. What a name in a file stands for is looked up later, in compile.ts.
 */

import { z } from "zod";
import {
  type ClientNumber,
  LANGUAGES,
  LOG_OPERATIONS,
  LOG_PLACES,
  type LogOperationName,
  type LogPlace,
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
  complaint,
  count,
  type FieldDoc,
  quantity,
  scalar,
  text,
  weight,
  word,
  wrong,
} from "../../../format/fields.ts";
import type { Format } from "../../../format/json-schema.ts";
import { shown } from "../../../format/problems.ts";
import { AMOUNT, type Parsed, parseQuantity, parseShare, SIZE, TIME } from "../../../format/quantity.ts";
import { formatOf } from "../../../format/zod-format.ts";

const NAME = /^[A-Za-z][\w-]*$/;
const METHOD = /^[A-Za-z][\w-]*\.[A-Za-z][\w-]*$/;
const PROGRAM = /^[A-Za-z][\w-]*(\.[A-Za-z][\w-]*)?$/;
const NO_NAME = "is not a name of the letters a to z, digits, dashes and underscores";
const ONE_LINE = /^[^\r\n]*$/;

/** A number as a file has it: factors and names of variables, to be multiplied. */
export type WrittenAmount = readonly (number | string)[];

type ParseText = (found: string) => Parsed<number>;

const NO_AMOUNT = wrong("is neither a number, nor a variable, nor a list of both, which are multiplied");

/** An amount: a number, a variable, or a list of both, which are multiplied. `parse`: what else a text may be than a variable. */
function amount(doc: FieldDoc, parse: ParseText = () => NO_AMOUNT) {
  return scalar(
    { ...doc, kind: "amount", type: ["number", "string", "array"] },
    2,
    (found): Parsed<WrittenAmount> => {
      const factors = (Array.isArray(found) ? found : [found]).map((each) => factorOf(each, parse));
      if (factors.length === 0) return NO_AMOUNT;
      const mistake = factors.find((each) => !each.ok);
      if (mistake !== undefined) return mistake;
      return { ok: true, value: factors.flatMap((each) => (each.ok ? [each.value] : [])) };
    },
  );
}

/** A number, or the name of a variable. */
function factorOf(found: unknown, parse: ParseText): Parsed<number | string> {
  if (typeof found === "number" && Number.isFinite(found))
    return found >= 0 ? { ok: true, value: found } : wrong("must not be negative");
  if (typeof found !== "string") return NO_AMOUNT;
  return NAME.test(found) ? { ok: true, value: found } : parse(found);
}

const bytesOf: ParseText = (found) => parseQuantity(SIZE, found);
/** What is worked on may be so many bytes. Who writes a time means another step. */
const workOf: ParseText = (found) =>
  parseQuantity(TIME, found).ok
    ? wrong(
        `is a time, and work has amounts; computation of a known length is a step of its own: "cpu: ${found}"`,
      )
    : bytesOf(found);
const bytes = (description: string, value: string) =>
  amount({ description: `${description} A size, a variable, or a product.` }, bytesOf).prefault(value);

const VALUE_MOST = [VARIABLE_MAX, "1,000,000,000"] as const;

/** A whole number, in bytes with a unit if that is what is counted. */
export const value = (doc: FieldDoc) => quantity(AMOUNT, doc, { most: VALUE_MOST });

function parseValue(written: string): Parsed<number> {
  const parsed = parseQuantity(AMOUNT, written);
  return parsed.ok && parsed.value > VARIABLE_MAX ? wrong(`must be at most ${VALUE_MOST[1]}`) : parsed;
}

/** What a variable is drawn from: whole numbers, not negative. */
const valueFields = z
  .union([
    plainDistribution(AMOUNT, parseValue),
    choice(
      {
        integer: z
          .tuple([value({ description: "The least." }), value({ description: "The greatest." })])
          .check(({ value: [low, high], issues }) => {
            if (low <= high) return;
            issues.push({ code: "custom", input: low, message: "the least must not be above the greatest" });
          })
          .meta({
            description: "Whole numbers from the first to the second, each as likely: `integer: [1, 6]`.",
            formerName: "whole",
          }),
        geometric: scalar(
          {
            kind: "number",
            type: "number",
            minimum: 0,
            description: "0, 1, 2, ..., each less likely by the same factor, with this mean.",
          },
          1,
          (found) =>
            typeof found === "number" && found > 0 && found <= VARIABLE_MAX
              ? { ok: true, value: found }
              : wrong(`is not a mean above 0, of ${VALUE_MOST[1]} at most`),
        ),
        weighted: z
          .record(z.string(), weight({ description: "How often the number is drawn." }))
          .transform((written, context): Distribution => {
            const weights = Object.values(written);
            const complain = (message: string) => context.addIssue({ code: "custom", message });
            if (!weights.some((each) => each > 0)) complain("one number must have a share of more than 0");
            const parts = Object.keys(written).map((name): Distribution => {
              const parsed = parseValue(name);
              if (!parsed.ok) complain(complaint(name, parsed.reason));
              return { kind: "constant", value: parsed.ok ? parsed.value : 0 };
            });
            return { kind: "mixture", weights, parts };
          })
          .meta({ description: "Numbers with how often each is drawn: `weighted: {0: 48%, 5: 52%}`." }),
        client: count(
          {
            description:
              "The number of the client in a closed loop, from 0 up to below this one, and then from 0 again; with other loads that of the request.",
          },
          1,
          VARIABLE_MAX,
        ),
        ...distributionKinds(AMOUNT),
      },
      { description: "Drawn." },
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
  .meta({ id: "value", description: "A whole number, or how it is drawn." });

/** A time as a file has it: a draw, and what it is multiplied by. */
export interface WrittenDuration {
  readonly nanos: Distribution;
  readonly times: WrittenAmount;
}

/** A time, drawn or not, or a list of one with numbers and variables, which are multiplied. */
const duration = (description: string): z.ZodType<WrittenDuration> =>
  z
    .union([
      TIMES.transform((nanos): WrittenDuration => ({ nanos, times: [] })),
      z
        .array(z.unknown())
        .transform((written, context): WrittenDuration => {
          const times: (number | string)[] = [];
          const nanos: Distribution[] = [];
          const complain = (message: string) => context.addIssue({ code: "custom", message });
          for (const each of written) {
            const factor = factorOf(each, () => NO_AMOUNT);
            const time = factor.ok ? undefined : TIMES.safeParse(each);
            if (factor.ok) times.push(factor.value);
            else if (time!.success) nanos.push(time!.data);
            else complain(`found ${shown(each)}, which is neither a time, nor a number, nor a variable`);
          }
          if (nanos.length !== 1 && context.issues.length === 0) {
            complain(
              `found a list with ${nanos.length === 0 ? "no time" : "several times"}; a product is written as [2ms, pages]`,
            );
          }
          return { nanos: nanos[0]!, times };
        })
        .meta({ kind: "product", description: "A time with numbers and variables, which are multiplied." }),
    ])
    .meta({ description });

export interface WrittenCall {
  readonly to: string;
  readonly input: WrittenAmount;
}

export interface WrittenStore {
  readonly to: string;
  readonly command: string;
  readonly units: WrittenAmount;
  readonly request: WrittenAmount;
  readonly reply: WrittenAmount;
  readonly arrivalOf?: number | undefined;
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

/** A step as a file has it: exactly one of these. */
export interface WrittenStep {
  readonly work?: Readonly<Record<string, WrittenAmount>> | undefined;
  readonly cpu?: WrittenDuration | undefined;
  readonly sleep?: WrittenDuration | undefined;
  readonly call?: WrittenCall | undefined;
  readonly callAsync?: WrittenCall | undefined;
  readonly store?: WrittenStore | undefined;
  readonly publish?: { readonly to: string; readonly size: WrittenAmount } | undefined;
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

const call = (description: string) =>
  z
    .union([
      methodName.transform((to): WrittenCall => ({ to, input: [64] })),
      z.strictObject({ to: methodName, input: bytes("Input.", "64B") }),
    ])
    .meta({ description });

const programName = text(
  { description: "The program." },
  PROGRAM,
  "queue.push",
  "is not the name of a program, such as queue.push",
);

/** Sizes are bytes for programs, and times nanoseconds. */
const argumentOf: ParseText = (found) => {
  const time = parseQuantity(TIME, found);
  return time.ok ? time : parseQuantity(SIZE, found);
};

const steps: z.ZodType<readonly WrittenStep[]> = z
  .array(z.lazy(() => step))
  .meta({ id: "steps", description: "Steps, one after the other." });

const step: z.ZodType<WrittenStep> = choice(
  {
    work: z.record(z.string(), amount({ description: "How much." }, workOf)).meta({
      description: "Computation: kinds of work with their amounts, such as `work: {regexScan: [2, text]}`.",
    }),
    cpu: duration(
      "Computation that takes this much CPU time, whatever the language: `2ms`, a distribution, or a product `[2ms, pages]`.",
    ),
    sleep: duration("Waits this long without needing a processor; its worker takes no other call meanwhile."),
    call: call("Calls a method and waits for its result."),
    callAsync: call("Calls a method and goes on when it has been taken over."),
    store: z
      .strictObject({
        to: text({ description: "The store." }, NAME, "users-redis", "is not the name of a store"),
        command: text(
          { description: "What it is asked to do." },
          NAME,
          "get",
          "is not the name of a command",
        ),
        units: amount({
          description: "What the command counts: commands of a pipeline, documents, items.",
        }).prefault(1),
        request: bytes("Request.", "64B"),
        reply: bytes("Reply.", "64B"),
        arrivalOf: count(
          {
            description:
              "The store counts the requests that are made on behalf of one client's request: so many in all; see `ifLast`.",
            otherwise: "not counted",
          },
          1,
          1_000,
        ).optional(),
      })
      .meta({ description: "One request to a stateful service, and its reply." }),
    publish: z
      .strictObject({
        to: text({ description: "The queue." }, NAME, "timeline-queue", "is not the name of a queue"),
        size: bytes("Message.", "256B"),
      })
      .meta({ description: "Gives a message to a queue and waits until it has been taken over." }),
    log: z
      .strictObject({
        operation: word({ description: "What is asked of the log." }, LOG_OPERATIONS),
        tag: amount({
          description: "Tag of a record, or of the records that are meant; 0: none, and all.",
        }).prefault(0),
        size: bytes("Payload of an append, or aux data.", "1KiB"),
        at: word(
          {
            description:
              "Where: before or behind all records (`start`, `tail`), at the record that this body appended last (`appended`) or was shown last (`found`), or right behind that (`afterFound`).",
            formerValues: { behindFound: "afterFound" },
            otherwise:
              "`tail` of `readPrev` and `checkTail`, `found` of `setAuxData` and `trim`, else `start`",
          },
          LOG_PLACES,
        ).optional(),
      })
      .meta({
        description: "One operation of the shared log, and its result; only with system `nightcore-boki`.",
      }),
    run: z
      .union([
        programName.transform((program): WrittenRun => ({ program, with: {} })),
        z.strictObject({
          program: programName,
          with: z
            .record(
              z.string(),
              amount({ description: "A number, a size or a time, as an amount." }, argumentOf),
            )
            .meta({ description: "Its arguments, where they are to be others than usual." })
            .prefault({}),
        }),
      ])
      .meta({ description: "Runs a program: one that ships, such as `queue.push`, or one of your own." }),
    parallel: z.array(steps).min(1, { error: "must have a branch" }).meta({
      description: "Lists of steps that run at the same time; goes on when all have ended.",
    }),
    branch: z
      .strictObject({
        share: amount(
          { description: "How often; a share, a variable in percent is written `[0.01, name]`." },
          parseShare,
        ),
        steps: steps.meta({ description: "What is run then." }),
        otherwise: steps.meta({ description: "What is run otherwise." }).prefault([]),
      })
      .meta({ description: "Runs the steps with this probability, and otherwise the others." }),
    ifLast: steps.meta({ description: "Runs if the last `store` with `arrivalOf` was the last of them." }),
    once: steps.meta({ description: "Runs the first time that a worker comes here." }),
    repeat: z
      .strictObject({
        times: amount({ description: "How often; rounded down, and a million times at most." }),
        steps: steps.meta({ description: "What is run each time." }),
      })
      .meta({ description: "Runs the steps several times, one after the other." }),
    sample: z.record(z.string(), valueFields).meta({
      formerName: "draw",
      description: "Draws variables for what follows here and in what is called from here.",
    }),
  },
  { description: "One step.", id: "step" },
) as z.ZodType<WrittenStep>;

const functionFields = z.strictObject({
  language: word({ description: "What it is written in." }, LANGUAGES),
  minWorkers: count(
    { description: "Workers of a node at least.", otherwise: "4 at the start, none at least" },
    0,
    16_383,
  ).optional(),
  maxWorkers: count(
    { description: "Workers of a node at most; 0: no bound.", otherwise: "no bound" },
    0,
    16_383,
  ).optional(),
  methods: z
    .record(
      z.string(),
      z.strictObject({
        output: bytes("Output.", "64B"),
        steps: steps.meta({ description: "What it does." }).prefault([]),
      }),
    )
    .meta({ description: "What can be called." }),
});

export const applicationFields = z
  .strictObject({
    name: text({ description: "Name of the application." }, NAME, "guestbook", NO_NAME),
    summary: text(
      { description: "What it is, in one line." },
      ONE_LINE,
      "Notes and their readers",
      "is not one line of text",
    ).prefault(""),
    variables: z
      .record(z.string(), valueFields)
      .meta({ description: "Drawn with each request, in this order." })
      .prefault({}),
    stores: z
      .record(
        z.string(),
        z.strictObject({
          kind: word({ description: "How it works, and what its commands cost." }, STORE_KINDS),
          machine: text(
            { description: "The machine that it shares with others of the same name." },
            NAME,
            "cache",
            NO_NAME,
          ).prefault("stores"),
          items: z
            .record(
              z.string(),
              count({ description: "So many, with the keys 1, 2 and so on." }, 0, 1_000_000),
            )
            .meta({
              description: "Items that tables of a `dynamodb` have from the beginning, by the table's name.",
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
            { description: "The machine of the queue and its consumer." },
            NAME,
            "queues",
            NO_NAME,
          ).prefault("queues"),
          consumer: z
            .strictObject({
              name: text({ description: "Name of the consumer." }, NAME, "TimelineWriter", NO_NAME),
              threads: count({ description: "Messages that it works on at a time." }, 1, 10_000).prefault(1),
              steps: steps.meta({ description: "What it does with each; its calls enter from outside." }),
            })
            .meta({ description: "The process that consumes the queue's messages." }),
        }),
      )
      .meta({ description: "Message queues." })
      .prefault({}),
    functions: z.record(z.string(), functionFields).meta({ description: "Functions by their names." }),
    requests: z
      .record(
        z.string(),
        z
          .strictObject({
            call: call("The client calls a method itself.").optional(),
            web: steps
              .optional()
              .meta({ description: "A web server runs these steps; its calls enter by the gateway." }),
            input: bytes("What the client sends.", "256B"),
          })
          .check(({ value, issues }) => {
            if ((value.call === undefined) === (value.web === undefined)) {
              issues.push({ code: "custom", input: value, message: 'needs either "call" or "web"' });
            }
          }),
      )
      .meta({ description: "What clients can ask for." }),
    logBook: amount({
      description: "LogBook that the calls of a request use, by its number; rounded down.",
    }).prefault(1),
    mixes: z
      .record(z.string(), z.record(z.string(), weight({ description: "How often." })))
      .meta({ description: "How often clients ask for what, by the name of the mix." })
      .prefault({}),
  })
  .meta({
    title: "bokisim application",
    description: "Functions, the services they use, and what clients ask of them.",
  });

export type ApplicationFields = z.output<typeof applicationFields>;

export const applicationFormat: Format = formatOf(applicationFields);
