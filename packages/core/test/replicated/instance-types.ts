/** Two registered classes with private fields. A transaction copies the first, and uses the savepoint of the second. */
const encode = (items: unknown[]): Uint8Array => new TextEncoder().encode(JSON.stringify(items));
const decode = (bytes: Uint8Array): unknown[] => JSON.parse(new TextDecoder().decode(bytes));

export class Queue {
  readonly #items: unknown[];

  constructor(items: unknown[] = []) {
    this.#items = items;
  }

  static fromBytes(bytes: Uint8Array): Queue {
    return new this(decode(bytes));
  }

  get items(): unknown[] {
    return this.#items;
  }

  toBytes(): Uint8Array {
    return encode(this.#items);
  }
}

export class SavingQueue extends Queue {
  beginSavepoint() {
    const before = [...this.items];
    return { commit: () => undefined, rollBack: () => void this.items.splice(0, Infinity, ...before) };
  }
}

export const TYPES = { queue: Queue, saving: SavingQueue };
