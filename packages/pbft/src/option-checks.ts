/** Helpers for options that have a deprecated name. */

/** A table of option names: `true` for a current option, or the current name for a deprecated one. */
type NameTable = Readonly<Record<string, true | string>>;

/**
 * Runs `validate`, whose errors name options in their current spelling. If the caller used a deprecated name, sets
 * `error.option` to that name, because programs compare it.
 */
export function withCallerNames<T>(given: object, names: NameTable, validate: () => T): T {
  try {
    return validate();
  } catch (error) {
    const option = (error as { option?: string } | null)?.option;
    const used = Object.keys(pickOptions(given, names)).find((name) => names[name] === option);
    throw used === undefined ? error : Object.assign(error as Error, { option: used });
  }
}

/** Copies the defined options that `names` lists, so that an inner name check does not see a wider object. */
export function pickOptions<T extends object, N extends NameTable>(given: T, names: N): Pick<T, keyof N & keyof T> {
  const entries = Object.keys(names).map((name) => [name, given[name as keyof T]]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}
