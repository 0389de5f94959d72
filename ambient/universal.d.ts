/**
 * Globals that all supported runtimes (browsers, workers, Node.js, Deno, Bun) provide and ECMAScript does not define.
 * Library sources compile against only ECMAScript and this file, so using a Node.js or DOM global in a core is a compile
 * error. A test compares these declarations with the Node.js and DOM types.
 *
 * Clocks, timers and `fetch` are left out on purpose: code must take them as options, so that a simulation can run it.
 * The conventions check keeps `crypto` out of cores. For Node.js itself, use `builtinModule` from `@dsys/codec`.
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

declare var console: {
  warn(...parts: unknown[]): void;
  error(...parts: unknown[]): void;
};

declare var crypto: {
  getRandomValues(words: Uint32Array<ArrayBuffer>): Uint32Array;
};

/** A flag of Node.js removes it, so write `globalThis.navigator?.userAgent`. */
declare var navigator: { readonly userAgent: string } | undefined;

declare var URL: {
  new (url: string, base?: string): { readonly href: string; readonly hostname: string; readonly origin: string };
  parse(url: string): { readonly hostname: string } | null;
  canParse(url: string): boolean;
};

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

declare var ReadableStream: {
  new <R>(source: {
    pull(controller: { enqueue(chunk: R): void; close(): void }): Promise<void>;
    cancel(): Promise<void>;
  }): ReadableStream<R>;
};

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

declare var Response: {
  // biome-ignore lint/suspicious/noExplicitAny: Node and the DOM each accept only their own type of stream.
  new (body: any, init: { status: number; headers: Record<string, string> }): Response;
};
