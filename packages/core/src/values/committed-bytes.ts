/**
 * The current bytes of the stored instances that a command has changed through a copy.
 *
 * An instance can be in several containers, also as a key, and only a search of the whole state could find them. So the
 * commit does not replace the stored instance, which from then on only stands for these bytes. Hence, read an instance of
 * the state only through a transaction, or through its registered type's `toBytes`, which looks here first.
 */
export const committedBytes: WeakMap<object, Uint8Array> = /* @__PURE__ */ new WeakMap();
