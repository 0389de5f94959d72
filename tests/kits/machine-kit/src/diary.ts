/**
 * A state machine that records every payload, so that duplicates are visible. It matches the interfaces of `@dsys/core`
 * structurally, because that package's tests depend on this one and an import would create a cycle.
 */

interface Entry {
  readonly bytes: Uint8Array;
}

const encoder = new TextEncoder();
export const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
export const bytesOf = (shown: string): Uint8Array => encoder.encode(shown);

/** Returns the number of applied payloads as each result. */
export class Diary {
  lines: string[];

  constructor(lines: readonly string[] = []) {
    this.lines = [...lines];
  }

  apply(entries: readonly Entry[]): Uint8Array[] {
    return entries.map(({ bytes }) => bytesOf(`${this.lines.push(text(bytes))}`));
  }

  snapshot(): Uint8Array {
    return bytesOf(JSON.stringify(this.lines));
  }

  restore(bytes: Uint8Array): void {
    this.lines = JSON.parse(text(bytes)) as string[];
  }

  clone(): Diary {
    return new Diary(this.lines);
  }

  fingerprint(): string {
    return this.lines.join('\n');
  }
}

/** Adapts it for a driver. The snapshot is captured at the first `next` and streamed in small chunks. */
export function asStateMachine(diary: Diary, isAsync = false) {
  return {
    apply: (entries: readonly Entry[]) =>
      isAsync ? Promise.resolve().then(() => diary.apply(entries)) : diary.apply(entries),
    async *snapshot(): AsyncIterable<Uint8Array> {
      const bytes = diary.snapshot();
      for (let at = 0; at < bytes.length; at += 5) yield bytes.slice(at, at + 5);
    },
    async restore(chunks: AsyncIterable<Uint8Array>) {
      const pieces: Uint8Array[] = [];
      for await (const chunk of chunks) pieces.push(chunk);
      diary.restore(new Uint8Array(Buffer.concat(pieces)));
    },
  };
}
