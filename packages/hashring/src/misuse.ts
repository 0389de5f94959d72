/**
 * Warnings for likely mistakes, such as calls that mean something else in other consistent hashing packages. The calls keep
 * their results, because programs may depend on them.
 */

declare const console: { warn(message: string): void };

const warned = /* @__PURE__ */ new Set<string>();

/** Prints each message once per process. */
export function warnOnce(message: string): void {
  if (warned.has(message)) return;
  warned.add(message);
  console.warn(`@dsys/hashring: ${message}`);
}

/** Warns if a method that takes one node also received a weight or a second node. */
export function checkOneNode(method: string, ignored: readonly unknown[]): void {
  // As a callback of `forEach`, a method also receives an index and the list.
  if (ignored[0] === undefined || typeof ignored[1] === 'object') return;
  warnOnce(`${method}() takes one node, and ignores other arguments. For a weight, call ${method}({ id, weight }).`);
}

/** Warns of whitespace around an ID or zone. The message omits the name, which may be a URL with a password. */
export function checkTrimmed(name: string): void {
  if (name === name.trim()) return;
  warnOnce(
    'a node ID or zone begins or ends with whitespace, as after "a, b".split(","). That is part of the name, so editing the list can move keys. Trimming moves keys too, so treat it as replacing those nodes.',
  );
}
