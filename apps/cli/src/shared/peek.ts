/** The first bytes of a source, and the whole source. */
export interface PeekedSource {
  /** The first bytes: at least a line or eight bytes, unless the source is shorter. */
  readonly head: Uint8Array;
  /** All bytes, the first ones included. Read them to the end, or call `return()`, which closes the source. */
  readonly all: Required<Pick<AsyncIterableIterator<Uint8Array, undefined>, 'next' | 'return'>> &
    AsyncIterable<Uint8Array>;
}

/**
 * Reads only enough bytes to detect the encoding, because an interactive user may wait for output after each line.
 * Reads at least `least` bytes if that many are available.
 */
export async function peekSource(source: AsyncIterable<Uint8Array>, least = 0): Promise<PeekedSource> {
  const chunks = source[Symbol.asyncIterator]();
  let head: Uint8Array = new Uint8Array(0);
  while (head.length < least || (head.length < 8 && !head.includes(0x0a))) {
    const { done, value } = await chunks.next();
    if (done) break;
    // This also copies the first chunk, whose buffer the source may reuse.
    head = Buffer.concat([head, value]);
  }

  let first: Uint8Array | undefined = head.length > 0 ? head : undefined;
  return {
    head,
    all: {
      [Symbol.asyncIterator]() {
        return this;
      },
      async next() {
        if (first === undefined) return chunks.next();
        const value = first;
        first = undefined;
        return { done: false, value };
      },
      async return() {
        await chunks.return?.();
        return { done: true, value: undefined };
      },
    },
  };
}
