import { describe, expect, test } from "vitest";
import { constantsOf, scaledBy } from "../../scenarios/systems/constants.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const TEXT = `
name: small
duration: 1s
cluster: { engines: 3 }
costs: { tcpSend: 5us }
network: { latency: exponential 50us, bandwidth: unlimited }
workload: [{ name: all, arrival: { poisson: { rate: 1k/s } } }]
`;
const constants = constantsOf(loadAny(TEXT, "small.yaml", { set: [] }));
const twice = (path: string) => scaledBy(constants.find((each) => each.path === path)!, 2);

describe("the constants of a scenario", () => {
  test("are its hardware parameters and costs, but not its node counts", () => {
    const paths = constants.map(({ path }) => path);
    expect(paths).toEqual(
      expect.arrayContaining(["costs.tcpSend", "network.latency", "cluster.siblingSlowdown"]),
    );
    expect(paths).not.toContain("cluster.engines");
    expect(constants.find(({ path }) => path === "costs.tcpSend")!.written).toBe("5us");
  });

  test("can be doubled, keeping their syntax", () => {
    expect(twice("costs.tcpSend")).toBe("10us");
    expect(twice("costs.perByte")).toBe("1.2ns");
    expect(twice("network.latency")).toBe("exponential 100us");
    expect(twice("network.wakeLatency")).toMatchObject({
      mixture: [
        { weight: 0.99999, lognormal: { median: "10us", sigma: 0.9 } },
        { lognormal: { median: "7ms" } },
      ],
    });
    expect(twice("cluster.siblingSlowdown")).toBe(3.2);
    expect(twice("network.bandwidth")).toBeUndefined();
  });

  test("double their spread and keep their mean if they are lognormal factors", () => {
    const { median, sigma } = (twice("network.cpuJitter") as { lognormal: { median: number; sigma: number } })
      .lognormal;
    expect(sigma).toBe(0.5);
    expect(median * Math.exp(sigma ** 2 / 2)).toBeCloseTo(0.97 * Math.exp(0.25 ** 2 / 2), 5);
  });
});
