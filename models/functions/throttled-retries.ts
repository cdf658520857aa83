/**
 * The AWS SDK's retries of a request that DynamoDB has throttled. They are steps of the calling program, so whatever
 * ends or pauses the caller also ends or pauses them.
 */

import { MILLISECOND, type Nanos, SECOND } from "../../sim/units.ts";
import {
  choose,
  type LogRequest,
  OperationError,
  type Reply,
  type RequestResult,
} from "../boki/client/log-api.ts";
import { fromSource } from "../system/constants/provenance.ts";
import { count, defaultsOf, time } from "../system/settings.ts";

/** The reply to a throttled request. No command of a store has text as its result. */
export const THROTTLED = "ProvisionedThroughputExceededException";

const SDK = fromSource("The DynamoDB client of the AWS SDK for Go 1.34.6, which the authors used.");

export const RETRY_CONSTANTS = {
  dynamodbBackoff: time(
    500 * MILLISECOND,
    "DynamoDB: a throttled request waits for one to two times this long. The range doubles with each retry.",
    SDK,
  ),
  dynamodbBackoffMax: time(300 * SECOND, "DynamoDB: the longest wait of a throttled request.", SDK),
  dynamodbRetries: count(10, "DynamoDB: the retries after which a throttled request fails.", SDK),
};

const { dynamodbBackoff, dynamodbBackoffMax, dynamodbRetries } = defaultsOf(RETRY_CONSTANTS);

export type Backoff = Extract<LogRequest, { op: "sleep" }> & { readonly isBackoff: true };

/** Repeats a throttled request, and returns the first other reply. `what` names the request in an error. */
export function* retryThrottled<Request>(
  request: Request,
  what: string,
): Generator<Request | LogRequest | Backoff, Reply, RequestResult> {
  for (let retries = 0; retries < dynamodbRetries; retries++) {
    let nanos: Nanos = (dynamodbBackoff + (yield* choose(dynamodbBackoff))) * 2 ** retries;
    if (nanos > dynamodbBackoffMax) nanos = dynamodbBackoffMax / 2 + (yield* choose(dynamodbBackoffMax / 2));
    yield { op: "sleep", nanos, isBackoff: true };
    const reply = (yield { ...request }) as Reply;
    if (reply.output !== THROTTLED) return reply;
  }
  throw new OperationError(`${what} failed: DynamoDB still throttled it after ${dynamodbRetries} retries`);
}
