/**
 * A script that adds the built-ins which the packages use and Node.js 24 lacks. It changes nothing on Node.js 26. The
 * engine's arithmetic and its SQLite, which the tests on another Node.js compare, stay its own.
 */
export const POLYFILLS = `{
  const supply = (target, methods) => {
    for (const [name, value] of Object.entries(methods)) {
      if (!(name in target)) Object.defineProperty(target, name, { value, writable: true, configurable: true });
    }
  };
  supply(Uint8Array, {
    fromHex: (text) => new Uint8Array(Buffer.from(text, 'hex')),
    fromBase64: (text) => new Uint8Array(Buffer.from(text, 'base64')),
  });
  supply(Uint8Array.prototype, {
    toHex() { return Buffer.from(this).toString('hex'); },
    toBase64() { return Buffer.from(this).toString('base64'); },
  });
  for (const { prototype } of [Map, WeakMap]) {
    supply(prototype, {
      getOrInsert(key, value) { return this.getOrInsertComputed(key, () => value); },
      getOrInsertComputed(key, compute) {
        if (!this.has(key)) this.set(key, compute(key));
        return this.get(key);
      },
    });
  }
}`;
