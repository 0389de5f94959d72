/**
 * Globals that all supported runtimes (browsers, workers, Node.js, Deno, Bun) provide and ECMAScript does not define.
 * Library sources compile against only ECMAScript and this file, so using a Node.js or DOM global in a core is a compile
 * error. A test compares these declarations with the Node.js and DOM types.
 *
 * A name that is not a type in every runtime, such as `TextEncoder`, is declared only as a value. Write
 * `InstanceType<typeof TextEncoder>` for its type.
 */

declare var TextEncoder: {
  new (): {
    encode(input?: string): Uint8Array<ArrayBuffer>;
    encodeInto(source: string, destination: Uint8Array): { read: number; written: number };
  };
};

declare var TextDecoder: {
  new (
    label?: string,
    options?: { fatal?: boolean; ignoreBOM?: boolean },
  ): {
    decode(input?: ArrayBuffer | Uint8Array): string;
  };
};

declare function queueMicrotask(callback: () => void): void;

interface AbortSignal {
  readonly aborted: boolean;
  // biome-ignore lint/suspicious/noExplicitAny: Node and the DOM both say any.
  readonly reason: any;
  throwIfAborted(): void;
  addEventListener(type: 'abort', listener: () => void, options?: { once?: boolean }): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

declare var AbortController: {
  new (): {
    readonly signal: AbortSignal;
    // biome-ignore lint/suspicious/noExplicitAny: Node and the DOM both say any.
    abort(reason?: any): void;
  };
};

interface ReadableStream<R> {
  getReader(): {
    read(): Promise<{ readonly done: boolean; readonly value?: R | undefined }>;
    cancel(reason?: unknown): Promise<void>;
  };
}

interface Request {
  readonly method: string;
  readonly url: string;
  readonly headers: { get(name: string): string | null };
  readonly body: ReadableStream<Uint8Array> | null;
  readonly signal: AbortSignal;
}

interface Response {
  readonly status: number;
}
