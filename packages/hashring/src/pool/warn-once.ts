declare const console: { warn(message: string): void };

const warned = /* @__PURE__ */ new Set<string>();

/** Prints each message once per process. */
export function warnOnce(message: string): void {
  if (warned.has(message)) return;
  warned.add(message);
  console.warn(`@dsys/hashring: ${message}`);
}
