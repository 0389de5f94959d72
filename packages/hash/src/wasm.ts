/**
 * The part of WebAssembly that is used here. Every runtime has it, but Node's types don't, so it is not among the
 * ambient names.
 */
interface Universal {
  readonly WebAssembly: {
    readonly Module: new (binary: Uint8Array<ArrayBuffer>) => object;
    readonly Instance: new (module: object) => { readonly exports: unknown };
  };
}

/**
 * Makes a small module without imports from its bytes in base64, synchronously, and returns its exports. Returns `null`
 * when there is no WebAssembly, the page's Content Security Policy forbids it, the runtime lacks SIMD and the module
 * needs it, or the processor is big-endian, so that typed arrays would misread the module's memory.
 */
export function wasmExports<Exports>(base64: string): Exports | null {
  if (isBigEndian()) return null;
  try {
    const binary = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
    const { Module, Instance } = (globalThis as unknown as Universal).WebAssembly;
    return new Instance(new Module(binary)).exports as Exports;
  } catch {
    return null;
  }
}

/** Whether typed arrays have the highest byte first. */
export const isBigEndian = (): boolean => new Uint8Array(Uint32Array.of(1).buffer)[0] !== 1;

/** Whether a test is currently forcing the TypeScript fallback. */
export let isForbidden = false;

/** Sets `isForbidden`, and returns what it was. */
export function forbidWasm(isIt: boolean): boolean {
  const before = isForbidden;
  isForbidden = isIt;
  return before;
}
