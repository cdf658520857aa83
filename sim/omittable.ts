/** A type for members that one release requires and another lacks (docs/reference/compatibility.md#types). */

/**
 * Members that a hand-built value may leave out, but that are never `undefined` to code that reads them.
 * bokisim always provides them. A required member would stop older programs from building the value, and an
 * optional one would stop newer programs from reading it.
 */
export type Omittable<Members, Optional = Partial<Members>> = {
  readonly [Name in keyof Optional]: Members[Name & keyof Members] | NoValue<Members[Name & keyof Members]>;
};

/**
 * The compiler does not add `undefined` to a mapped optional member whose type mentions `void`. `NoInfer` keeps
 * it from reducing a primitive's intersection to `never`. The programs in test/compatibility/ test this behaviour.
 */
// biome-ignore lint/suspicious/noConfusingVoidType: `undefined` would make the member optional to readers.
type NoValue<Type> = void & (Type | NoInfer<Extract<Type, Primitive> & { readonly noValue?: never }>);

type Primitive = string | number | boolean;
