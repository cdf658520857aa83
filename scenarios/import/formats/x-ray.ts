/** Reads AWS X-Ray: the output of `batch-get-traces`, a trace from the console, or a single segment document. */

import {
  type AwsRole,
  idOf,
  listOf,
  objectOf,
  type Span,
  type SpanKind,
  textOf,
  timestampOf,
  UNKNOWN_SERVICE,
} from "../span.ts";

type Segment = ReturnType<typeof objectOf>;

/** The segment or subsegment that contains a subsegment. */
interface Outer {
  readonly segment: Segment;
  readonly role: AwsRole | undefined;
}

const SENDS = /^(SendMessage|Publish)(Batch)?$/;
const ATTEMPT = /^Attempt #\d+$/;
/** The old and the new name of the initialisation, and its replacement under SnapStart. */
const INIT = /^(Initialization|Init|Restore)$/;
/** X-Ray links a sender and a receiver in both directions. The receiver's link has the type `parent`. */
const LINK_TYPE = "aws.xray.reserved.reference_type";

/** Returns undefined if the document is not from X-Ray. Calls `onInvalid` for each segment that is not valid JSON. */
export function xRaySpans(document: unknown, onInvalid: () => void): Span[] | undefined {
  const top = objectOf(document);
  const stored = listOf(top.Traces ?? [top]).flatMap(({ Segments }) => listOf(Segments));
  const segments = (
    stored.length > 0 ? stored.map(({ Document }) => parsed(Document, onInvalid)) : [top]
  ).filter((segment) => "trace_id" in segment && "id" in segment && "start_time" in segment);
  if (segments.length === 0) return undefined;
  return segments.flatMap((segment) => {
    const isDetached = segment.type === "subsegment";
    const service = (!isDetached && textOf(segment.name)) || UNKNOWN_SERVICE;
    return spansOf(
      segment,
      { trace: idOf(segment.trace_id), service },
      idOf(segment.parent_id),
      isDetached ? { segment: {}, role: undefined } : undefined,
    );
  });
}

function parsed(document: unknown, onInvalid: () => void): Segment {
  try {
    return objectOf(typeof document === "string" ? JSON.parse(document) : document);
  } catch {
    onInvalid();
    return {};
  }
}

function roleOfSegment(segment: Segment): AwsRole | undefined {
  // X-Ray infers a segment for each untraced service. It only repeats the caller's subsegment.
  if (segment.inferred === true) return "inferred";
  if (segment.origin === "AWS::Lambda::Function") return "function";
  if (segment.origin === "AWS::StepFunctions::StateMachine") return "stateMachine";
  if (/^AWS::ApiGateway\b/.test(textOf(segment.origin))) return "gateway";
  if (/^AWS::(SNS|SQS|Events)\b/.test(textOf(segment.origin))) return "topic";
  if (segment.origin !== "AWS::Lambda") return undefined;
  const isQueued = listOf(segment.subsegments).some(({ name }) => ATTEMPT.test(textOf(name)));
  return isQueued || statusOf(segment) === 202 ? "acknowledgement" : "invocation";
}

function roleOfSubsegment(segment: Segment, { segment: outer, role }: Outer): AwsRole | undefined {
  if (role === "stateMachine" || role === "state")
    return isRemote(segment) || awsOperationOf(segment) !== "" ? undefined : "state";
  const name = textOf(segment.name);
  if (outer.origin === "AWS::Lambda" && ATTEMPT.test(name))
    return hasClientError(segment) || segment.throttle === true ? "throttled" : "attempt";
  // A handler may use these names for subsegments too, but those start after the function.
  const isFromLambda =
    outer.origin === "AWS::Lambda" ||
    (outer.origin === "AWS::Lambda::Function" &&
      ("function_arn" in objectOf(segment.aws) || Number(segment.start_time) <= Number(outer.start_time)));
  return isFromLambda && INIT.test(name) ? "init" : undefined;
}

const statusOf = ({ http }: Segment): number => Number(objectOf(objectOf(http).response).status);

const hasClientError = (segment: Segment): boolean => Math.floor(statusOf(segment) / 100) === 4;

const isRemote = ({ namespace }: Segment): boolean => namespace === "aws" || namespace === "remote";

/** API Gateway names the operation only in the URL. */
const awsOperationOf = ({ aws, http }: Segment): string =>
  textOf(objectOf(aws).operation) ||
  (/[?&]Action=(\w+)/.exec(textOf(objectOf(objectOf(http).request).url))?.[1] ?? "");

/** `outer` is undefined for a segment. */
function spansOf(
  segment: Segment,
  owner: Pick<Span, "trace" | "service">,
  parent: string,
  outer: Outer | undefined,
): Span[] {
  const awsRole = outer === undefined ? roleOfSegment(segment) : roleOfSubsegment(segment, outer);
  const isAttempt = awsRole === "attempt";
  const isTop = outer === undefined || isAttempt;
  const id = idOf(segment.id);
  const micros = (seconds: unknown) => timestampOf(Number(seconds) * 1e6, 1_000n);
  const [start, end] = [micros(segment.start_time), micros(segment.end_time)];
  const request = objectOf(objectOf(segment.http).request);
  const [aws, sql] = [objectOf(segment.aws), objectOf(segment.sql)];
  const name = isAttempt ? owner.service : textOf(segment.name);
  // Workflow Studio names a state after its action, as in `DynamoDB PutItem`.
  const isDynamo = !isTop && awsRole !== "state" && /^dynamodb/i.test(name);
  const isSend = !isTop && SENDS.test(textOf(aws.operation));
  const kind: SpanKind = isTop ? "server" : isSend ? "producer" : isRemote(segment) ? "client" : "internal";
  const attributes = {
    "http.method": textOf(request.method),
    "http.url": textOf(request.url),
    "http.status_code": textOf(statusOf(segment) || ""),
    "aws.xray.throttle": textOf(segment.throttle),
    "peer.service": isTop ? "" : name,
    "faas.invoked_name": isRemote(segment) && name === "Lambda" ? textOf(aws.function_name) || name : "",
    "aws.operation": awsOperationOf(segment),
    "db.system": isDynamo ? "dynamodb" : "sql" in segment ? textOf(sql.database_type) || "sql" : "",
    "db.name": textOf(aws.table_name),
    "db.operation": textOf(aws.operation),
    "db.statement": textOf(sql.sanitized_query),
    "messaging.destination.name": textOf(aws.queue_url ?? aws.topic_arn).replace(/.*[/:]/, ""),
  };
  // A server's `error` is the client's mistake. A function's or a state machine's `error` is its own.
  const ownsError =
    !isTop ||
    awsRole === "function" ||
    awsRole === "stateMachine" ||
    (awsRole === "invocation" && !hasClientError(segment) && segment.throttle !== true);
  const span: Span = {
    ...owner,
    id,
    parent,
    follows: false,
    links: listOf(segment.links)
      .filter((link) => objectOf(link.attributes)[LINK_TYPE] !== "child")
      .map((link) => ({ trace: idOf(link.trace_id), id: idOf(link.id) })),
    language: "",
    // A segment is named after its service, so only the request distinguishes the operations.
    name: (isTop && textOf(request.method)) || name,
    kind,
    startNanos: start,
    durationNanos: start === undefined || end === undefined ? undefined : Number(end - start),
    failed: segment.fault === true || (segment.error === true && ownsError),
    attributes,
    awsRole,
  };
  return [
    span,
    ...listOf(segment.subsegments).flatMap((each) => spansOf(each, owner, id, { segment, role: awsRole })),
  ];
}
