/** The state machine of the node classes in the oldest samples: a map from keys to numbers, with commands in JSON. */
import type { StateMachine } from '@dsys/core';

interface Command {
  readonly op: 'put' | 'add';
  readonly key: string;
  readonly value: number;
}

export const encode = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value));
export const decode = <T>(bytes: Uint8Array): T => JSON.parse(new TextDecoder().decode(bytes)) as T;

export class Store implements StateMachine {
  private values = new Map<string, number>();

  get(key: string): number | undefined {
    return this.values.get(key);
  }

  /** Each command returns the key's new value. */
  apply(entries: readonly { readonly bytes: Uint8Array }[]): Uint8Array[] {
    return entries.map(({ bytes }) => {
      const { op, key, value } = decode<Command>(bytes);
      const next = op === 'put' ? value : (this.values.get(key) ?? 0) + value;
      this.values.set(key, next);
      return encode(next);
    });
  }

  async *snapshot(): AsyncGenerator<Uint8Array> {
    yield encode([...this.values]);
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const parts: Uint8Array[] = [];
    for await (const chunk of chunks) parts.push(chunk);
    this.values = new Map(decode<[string, number][]>(Buffer.concat(parts)));
  }
}
