/** The forms in which a fake gets the values that code assigns to its properties or gives to its constructors. */

import { runningActivation } from "../../../models/async/activation.ts";
import { isProxy } from "../../../sim/structures/plain-data.ts";
import { internalsOf } from "./identity/internals.ts";
import { type Part, parts } from "./parts.ts";
import { currentServices } from "./services.ts";
import { isObject } from "./shapes.ts";

/** Returns the value to store in a member of a fake. The saved stand-in of that member restores it. */
function newMember(part: Part, key: string | symbol, value: unknown): unknown {
  const [members, saved] = [currentServices()?.members, parts.get(value as object)];
  if (members === undefined || !isObject(value)) return value;
  const owner = part.current() as object;
  if (saved?.name === `${part.name}.${String(key)}` && saved.owner() === owner)
    return members.savedBy(saved.current);
  const targets = isProxy(value) && saved === undefined ? internalsOf(value).others : [];
  members.noteReplacement(
    owner,
    key,
    value,
    targets.some(([, target]) => parts.has(target as object)),
  );
  return value;
}

/** Returns a value that a function gives to a constructor or a property. A run that watches for escapes wraps its callbacks. */
export function asStored(value: unknown, name: string, root: unknown): unknown {
  const escapes = runningActivation() && currentServices()?.escapes;
  return escapes ? escapes.stored(value, { name, roots: [root] }) : value;
}

/** Changes a property of a fake. A setter is the fake's code, so it must find wrappers in the value. */
export function storeMember(
  part: Part,
  key: string | symbol,
  value: unknown,
  store: (value: unknown) => boolean,
): boolean {
  const escapes = runningActivation() && currentServices()?.escapes;
  const member = newMember(part, key, value);
  const run = (): boolean => store(asStored(member, `${part.name}.${String(key)}`, part.current()));
  return escapes ? escapes.objects.shared.as("fake", run) : run();
}
