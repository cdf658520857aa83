/**
 * The CPU time, in nanoseconds, of application code and of the services around a runtime. A cost applies to a
 * language, a kind of work or a kind of command, never to one function. A scenario may override any of them
 * by name. docs/reference/costs.md is generated from this table.
 */

import { JSON_GO, MACHINE_COST_SETTINGS } from "../system/constants/hardware.ts";
import { assumed, fitted, measured } from "../system/constants/provenance.ts";
import { cost, factor } from "../system/settings.ts";

export const COST_SETTINGS = {
  handler: cost(
    2_000,
    "Each call in a function's framework: decode the arguments and encode the result.",
    measured("0.2 to 2 us in a loop. Tracing is off in the published runs."),
  ),
  handlerCpp: cost(
    9_000,
    "Extra time for each call in C++, through Thrift's generated code.",
    fitted(
      "Nightcore's applications. With `handler`, measured at 9 to 14 us as cold code and 2.2 to 3.5 us in a loop.",
    ),
  ),
  regexScanCpp: cost(
    18,
    "Each character that `std::regex` scans.",
    measured("10 ns for a simple pattern, and 21 ns with alternatives."),
  ),
  regexScanGo: cost(40, "Each character that Go's `regexp` scans.", assumed("It runs in linear time.")),
  regexScanNode: cost(5, "Each character that V8 scans.", assumed("It compiles patterns to machine code.")),
  regexScanPython: cost(25, "Each character that Python's `re` scans.", assumed("An interpreter in C.")),
  regexCompile: cost(
    38_000,
    "Compile a pattern, in any language.",
    measured("`std::regex` takes 63 us for a pattern with one character class; scaled by 0.61."),
  ),
  jsonCpp: cost(
    33,
    "Each byte of JSON in C++.",
    fitted(
      "Nightcore's applications. A post of 856 bytes was measured at 27 to 29 us as cold code and 6 to 9 us in a loop.",
    ),
  ),
  jsonGo: JSON_GO,
  jsonNode: cost(8, "Each byte of JSON in Node.js.", assumed("A parser in C++.")),
  jsonPython: cost(15, "Each byte of JSON in Python.", assumed("A parser in C.")),
  jsonMessage: cost(
    74,
    "Each byte of JSON decoded into a Protocol Buffers message, before the language factor.",
    fitted("HipsterShop. Go was measured at 16 to 28 us for 212 bytes, and is charged 27 us."),
  ),
  jsonWrite: cost(
    1,
    "Each byte of JSON written field by field, before the language factor.",
    measured("1.8 ns in Go."),
  ),
  encode: cost(2, "Each byte of a binary encoding, before the language factor.", assumed("500 MB/s.")),
  search: cost(
    62,
    "Each entry of an in-memory table that is examined, before the language factor.",
    measured("A geographic distance takes about 105 ns in Go."),
  ),
  lookup: cost(
    16,
    "A hash table lookup, before the language factor.",
    measured("27 ns in Go, with 1,000 entries."),
  ),
  logLine: cost(3_000, "Format and write one log line.", assumed("One system call.")),

  // Client libraries: for one request and its reply, in addition to TCP.
  clientRedis: cost(
    1_000,
    "Redis client, each request.",
    measured("hiredis takes 0.6 to 1 us beyond its system calls."),
  ),
  clientPerCommand: cost(
    400,
    "Redis client, each further command of a pipeline.",
    measured("hiredis takes 0.4 us."),
  ),
  clientMemcached: cost(
    1_000,
    "Memcached client, each request.",
    measured("0.5 us with libmemcached, and 2 us in Go."),
  ),
  clientMongodb: cost(
    10_000,
    "MongoDB client, each request.",
    measured("libmongoc takes 8 to 13 us beyond its system calls."),
  ),
  mongodbDriver: cost(
    22_000,
    "Extra time of MongoDB drivers in languages other than C++.",
    measured(
      "An insert takes 63 us in Go and 71 us in Node.js, against 21 us with libmongoc; scaled by 0.61.",
    ),
  ),
  clientRabbitmq: cost(10_000, "RabbitMQ client, each request.", assumed("AMQP frames and properties.")),
  clientMysql: cost(20_000, "MySQL client, each request.", assumed("A text protocol and rows.")),
  clientService: cost(10_000, "Client of any other service, each request.", assumed("A placeholder.")),
  clientDynamodb: cost(
    60_000,
    "DynamoDB client, each request.",
    assumed("An SDK that signs HTTP requests and parses JSON."),
  ),
  clientSqs: cost(
    60_000,
    "SQS client, each request.",
    assumed("An SDK that signs HTTP requests and parses XML."),
  ),
  clientPulsar: cost(
    10_000,
    "Pulsar client, each request.",
    assumed("Frames, checksums and goroutine switches."),
  ),

  factorGo: factor(
    1.7,
    "Factor on work in Go, relative to C++.",
    fitted("HotelReservation and HipsterShop."),
  ),
  factorNode: factor(2, "Factor on work in Node.js, relative to C++.", fitted("HipsterShop.")),
  factorPython: factor(11, "Factor on work in Python, relative to C++.", fitted("HipsterShop.")),
  factorLua: factor(
    3,
    "Factor on work in a web server's Lua, relative to C++.",
    assumed("LuaJIT compiles most of it."),
  ),

  collectionGo: cost(
    1_000_000,
    "A garbage collection of median size in Go.",
    fitted("The tails of Nightcore's applications."),
  ),
  collectionNode: cost(
    600_000,
    "A garbage collection of median size in Node.js.",
    fitted("The tails of HipsterShop."),
  ),

  ...MACHINE_COST_SETTINGS,

  clientHttp: cost(
    15_000,
    "Load generator in Go, each request and each response.",
    measured("`net/http` takes 37 to 75 us for both, sockets included."),
  ),
  webRequest: cost(
    110_000,
    "Web server: parse and route a request, and decode its arguments and the configuration.",
    fitted(
      "Nightcore's applications. nginx with Lua was measured at 167 us for a request with one call, and is charged about 200 us in all.",
    ),
  ),
  webCall: cost(
    20_000,
    "Web server: send a call to the runtime.",
    fitted("Chosen together with `webRequest`."),
  ),
  webResult: cost(
    30_000,
    "Web server: receive the result of a call.",
    fitted("Chosen together with `webRequest`."),
  ),
  webReply: cost(5_000, "Web server: reply to the client.", fitted("Chosen together with `webRequest`.")),
  consumerDelivery: cost(
    20_000,
    "Queue consumer: receive and decode a message.",
    assumed("Frames and JSON."),
  ),
  consumerAcknowledge: cost(5_000, "Queue consumer: acknowledge a message.", assumed("One frame.")),

  redisRequest: cost(
    3_000,
    "Redis, each request.",
    assumed("With TCP, this gives about the 70,000 commands/s of Redis's own benchmark over a network."),
  ),
  redisCommand: cost(1_500, "Redis, each command.", assumed("As `redisRequest`.")),
  memcachedRequest: cost(2_500, "Memcached, each request.", assumed("Slightly less than Redis.")),
  memcachedCommand: cost(1_000, "Memcached, each command.", assumed("Slightly less than Redis.")),
  mongodbFind: cost(
    75_000,
    "MongoDB: a find by index.",
    fitted("Nightcore's applications. MongoDB 4.2 was measured at 83 to 125 us."),
  ),
  mongodbFindItem: cost(
    30,
    "MongoDB: each item of the document found.",
    fitted("Nightcore's applications. Measured at 20 to 40 ns."),
  ),
  mongodbInsert: cost(
    60_000,
    "MongoDB: an insert, without a journal.",
    fitted("Lowered from an estimate of 90 us to match Nightcore's applications."),
  ),
  mongodbInsertItem: cost(
    6_000,
    "MongoDB: each document of a bulk insert.",
    fitted("Lowered together with `mongodbInsert`."),
  ),
  mongodbFindAndModify: cost(
    100_000,
    "MongoDB: look up and rewrite a document.",
    fitted("Nightcore's applications. Measured at 145 to 160 us."),
  ),
  mongodbFindAndModifyItem: cost(
    300,
    "MongoDB: each item of the rewritten document.",
    fitted("Nightcore's applications. Measured at 300 to 450 ns."),
  ),
  mongodbTransaction: cost(
    75_000,
    "MongoDB: extra time for a command inside a transaction.",
    fitted("One result: Retwis's list of posts. MongoDB 4.2 itself was measured at only 2 us."),
  ),
  mongodbCommit: cost(40_000, "MongoDB: commit a transaction.", assumed("Less than an insert.")),
  mongodbCopy: cost(30_000, "MongoDB secondary: apply one change.", assumed("Less than an insert.")),
  rabbitmqPublish: cost(
    60_000,
    "RabbitMQ: accept, route and confirm a message.",
    assumed("It passes three Erlang processes."),
  ),
  rabbitmqDeliver: cost(30_000, "RabbitMQ: deliver a message.", assumed("It passes three Erlang processes.")),
  rabbitmqAcknowledge: cost(
    20_000,
    "RabbitMQ: process an acknowledgement.",
    assumed("It passes three Erlang processes."),
  ),
  mysqlRequest: cost(80_000, "MySQL, each request.", assumed("Parsing, planning and execution.")),
  mysqlRow: cost(1_000, "MySQL, each row.", assumed("Reading and formatting it.")),
  pulsarSend: cost(
    60_000,
    "Pulsar broker: accept an entry.",
    assumed("It passes three to five Java threads."),
  ),
  pulsarReceive: cost(
    40_000,
    "Pulsar broker: deliver an entry.",
    assumed("It passes three to five Java threads."),
  ),
  bookkeeperAdd: cost(
    40_000,
    "BookKeeper: write an entry to the journal and to memory.",
    assumed("It passes three to five Java threads."),
  ),
  serviceUnit: cost(50_000, "Any other service, each unit of work.", assumed("A placeholder.")),
};
