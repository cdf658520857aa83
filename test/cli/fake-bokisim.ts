/** An entry point that runs the command line with fake services, for use as a child process. */

import { runProcess } from "../../cli/main.ts";
import { services } from "./fake-services.ts";

await runProcess(process.argv.slice(2), services);
