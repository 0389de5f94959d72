/** Option validation shared by the three protocols. */
import { checkInteger as integer } from '@dsys/codec/schema';

export { integer };

/** A table of option names: `true` for a current option, or the current name for a deprecated one. */
type NameTable = Readonly<Record<string, true | string>>;

/**
 * Returns {@link integer} for options that have a deprecated name. An error's message uses the option's current name.
 * `error.option` keeps the name that the caller passed in `given`, even a deprecated one, because programs compare it.
 */
export function renamedInteger(given: object, names: NameTable): typeof integer {
  return (option, value, min, max) => {
    try {
      return integer(option, value, min, max);
    } catch (error) {
      const used = Object.keys(pickOptions(given, names)).find((name) => names[name] === option);
      throw Object.assign(error as Error, { option: used ?? option });
    }
  };
}

/**
 * Copies the options that are listed in `names` and are not `undefined`. A function that receives the copy then does
 * not warn about the caller's other options as unknown.
 */
export function pickOptions<T extends object, N extends NameTable>(given: T, names: N): Pick<T, keyof N & keyof T> {
  const entries = Object.keys(names).map((name) => [name, given[name as keyof T]]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}
