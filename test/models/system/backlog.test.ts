/** The backlog by which the liveness deadlines grow. */

import { expect, test } from "vitest";
import { backlogNanosOf } from "../../../models/system/run/backlog.ts";
import { Disk } from "../../../sim/hosts/disk.ts";
import { createNic } from "../../../sim/network/nic.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { SECOND } from "../../../sim/units.ts";

test("covers the whole wait of a read that is queued at a disk, and ends with that wait", () => {
  const instant = { kind: "constant", value: 0 };
  const stream = () => streamFor("1", "disk");
  const disk = new Disk(
    { readLatency: instant, syncLatency: instant, bytesPerSecond: 1000 },
    stream(),
    stream,
  );
  // Each read takes 10 s, so the third one waits for 20 s.
  for (let i = 0; i < 3; i++) disk.readNanos(0, 0, 10_000);
  const hosts = [{ disk, nic: createNic(0) }];
  const backlogAt = (seconds) =>
    backlogNanosOf({ processes: [], hosts, nowNanos: seconds * SECOND }) / SECOND;
  expect([1, 19, 21].map(backlogAt)).toEqual([20, 20, 0]);
});
