/**
 * Whether an operator's `from` names these members. A program may write the fields of an object in any order, and leave out those that are
 * null. The comparison goes no deeper than `members`, however deep `from` is.
 */
export function isSameMembers(from: unknown, members: unknown): boolean {
  if (!isObject(from) || !isObject(members)) return (from ?? null) === (members ?? null);
  if (Array.isArray(from) !== Array.isArray(members)) return false;
  const [given, known] = [new Map(Object.entries(from)), new Map(Object.entries(members))];
  return [...new Set([...given.keys(), ...known.keys()])].every((name) =>
    isSameMembers(given.get(name), known.get(name)),
  );
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
