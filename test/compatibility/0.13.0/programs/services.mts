/** Reads the resources, settings and call counts of services. */

import { load, simulate } from "bokisim";

const scenario = load("scenarios/lambda.yaml");
if (scenario.kind === "runtime") {
  const written = scenario.written.lambda as { readonly memoryPerCoreSize: string };
  console.log(written.memoryPerCoreSize, scenario.application.functions[0]?.cores);
}

const { variants } = await simulate("scenarios/retries.yaml", { jobs: 1 });
for (const { variant, calls = [] } of variants)
  console.log(variant, calls.map(({ target, attempts, calls: count }) => `${target} ${attempts > count}`).join());
