/**
 * Makes the complete runs and the records of a release. Raise the version in package.json first.
 *
 *     npm run release -- --baseline COMMIT   every step; COMMIT is the previous release
 *     npm run release -- --list              lists the steps
 *     npm run release -- --from gallery      this step and the later ones
 *     npm run release -- digests docs        only these steps, in their usual order
 */

import { BOKISIM_VERSION } from "../../scenarios/version.ts";
import { storedDeclarations, storedOverrides } from "../compatibility/stored.ts";
import { ROOT } from "../docs/markdown.ts";
import { release } from "./release.ts";
import { stepsOf } from "./steps.ts";

const recorded = { types: storedDeclarations.versions(), overrides: storedOverrides.versions() };
process.exitCode = release(process.argv.slice(2), {
  cwd: ROOT,
  stepsFor: (baseline) => stepsOf({ version: BOKISIM_VERSION, baseline, recorded }),
  print: console.log,
});
