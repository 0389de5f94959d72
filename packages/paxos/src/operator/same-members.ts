/**
 * Whether a request's `from` field equals the current members. Ignores field order and treats missing fields as `null`.
 * The recursion is bounded by the depth of `members`, however deeply `from` is nested.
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
