import type { WorkflowSettings } from "../libraries/workflows/settings.ts";

/** What a program knows of the call that it is run for. */
export interface CallOf {
  /** What the program that made the call gave it. */
  readonly value: unknown;
  /** Number of the client's request that all this is for. */
  readonly request: number;
  /** Values of the application's variables for that request, by their places. */
  readonly variables: readonly number[];
  /** The method that it is a step of, such as `Text.Upload`; empty in a web server or a queue's consumer. */
  readonly method: string;
  /** What workflows run on. */
  readonly workflows: WorkflowSettings;
  /** The application's DynamoDB; undefined: it has none. */
  readonly store: string | undefined;
}
