/**
 * Properties draw the same cases every time, unless they name a seed of their own: a run of the tests fails
 * because of what has changed.
 */

import fc from "fast-check";

fc.configureGlobal({ seed: 1 });
