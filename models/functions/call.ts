import type { WorkflowSettings } from "./workflow-settings.ts";

/** The context of the function call that a program handles. */
export interface CallOf {
  /** The value that the caller passed. */
  readonly value: unknown;
  /** The number of the client request that caused this call. */
  readonly request: number;
  /** The values of the application's variables for that request, in declaration order. */
  readonly variables: readonly number[];
  /** The method that runs the program, such as `Text.Upload`. Empty in a web server or a queue consumer. */
  readonly method: string;
  /** The scenario's workflow settings, which select the library. */
  readonly workflows: WorkflowSettings;
  /** The name of the application's DynamoDB store, or undefined if it has none. */
  readonly store: string | undefined;
  /** The run's seed, from which an async function derives its random stream. */
  readonly seed?: number;
  /** The name under which a user's program is registered. @internal */
  readonly program?: string;
}
