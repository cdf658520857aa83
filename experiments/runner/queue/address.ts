/** Parses the address of the Redis server: `redis[s]://[user][:password@]host[:port][/database]`. */

import { isIP } from "node:net";
import type { RedisOptions } from "bullmq";
import { InputError } from "../../../scenarios/format/input-error.ts";

export interface Address {
  /** Explicit options, because ioredis's own URL parser enables TLS only for a lower-case scheme. */
  readonly options: RedisOptions;
  /** The host and port, for messages. */
  readonly shown: string;
}

const DEFAULT_PORT = 6379;

export const ENCODING_ADVICE =
  "Percent-encode special characters in the user name and password: write %40 for @, %2F for /, %23 for #, " +
  "%3F for ? and %25 for %.";

/** No error quotes the address, because any part of a malformed address may belong to the password. */
export function parseAddress(text: string): Address {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^rediss?:$/.test(url.protocol) || url.hostname === "") throw invalidAddress();
  // An unencoded /, ? or # in the password ends the authority early, so part of the password becomes the
  // host.
  if ((url.pathname + url.search + url.hash).includes("@")) throw invalidAddress();
  if (!/^\/?\d*$/.test(url.pathname)) throw invalidAddress();
  const host = url.hostname.replace(/^\[(.*)\]$/, "$1");
  const { family, ...query } = Object.fromEntries(url.searchParams);
  return {
    shown: url.host,
    options: {
      // Query parameters are ioredis options, as in ioredis's own URLs.
      ...query,
      ...(family !== undefined && { family: Number(family) }),
      host,
      port: url.port === "" ? DEFAULT_PORT : Number(url.port),
      ...(url.username !== "" && { username: decode(url.username) }),
      ...(url.password !== "" && { password: decode(url.password) }),
      ...(url.pathname.length > 1 && { db: Number(url.pathname.slice(1)) }),
      // Node sends no server name (SNI) by default, and TLS forbids an IP address as a server name.
      ...(url.protocol === "rediss:" && { tls: isIP(host) === 0 ? { servername: host } : {} }),
    },
  };
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw invalidAddress();
  }
}

function invalidAddress(): InputError {
  return new InputError(
    "The queue address is not valid. Use redis://HOST:PORT, or rediss://HOST:PORT for TLS.\n" +
      `Put credentials before the host, as USER:PASSWORD@HOST or :PASSWORD@HOST.\n${ENCODING_ADVICE}`,
  );
}
