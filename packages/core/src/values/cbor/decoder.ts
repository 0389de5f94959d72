/**
 * Builds a value from CBOR that arrives in chunks of any size.
 *
 * An *item* is a primitive or an empty container, with its tags. It takes effect only after all its tokens have been
 * read, so an item that a chunk cuts off is read again later. A container exists before its contents, which allows cycles.
 */
import { joinBytes } from '@dsys/codec';
import { isTemporalClass, temporalFrom } from '../temporal.ts';
import { BASIC_FORMAT, type ValueFormat } from '../value-format.ts';
import { MAJOR, TAG, TYPE_PREFIX } from './format.ts';
import { CborReader, EndOfInput, malformed } from './reader.ts';

/** A container that is being filled. An object or `Map` has two children per entry. */
interface Frame {
  readonly parent: Frame | null;
  readonly depth: number;
  readonly kind: 'Object' | 'Array' | 'Map' | 'Set';
  readonly container: object;
  readonly childCount: number;
  filled: number;
  key: unknown;
}

/** Short arrays are cut from this one, because V8 reserves 17 slots when an empty array first grows. */
const SHORT_ARRAY: readonly unknown[] = /* @__PURE__ */ Array.from({ length: 16 }, () => 0);

/** Throws if a decoded value is not acceptable. */
export type ValueCheck = (value: unknown) => void;

const UNKNOWN_TYPE = 'it has an unknown type';

/** A Temporal value in a format without them. It has the message of earlier releases, because a shard's command can fail with it. */
export class TemporalRefused extends Error {}

export class Decoder {
  /** Whether the bytes so far had a Temporal value without a registered type. */
  hasReadTemporal = false;
  private readonly format: ValueFormat;
  private value: unknown;
  private isComplete = false;
  private frame: Frame | null = null;
  private readonly shared: object[] = [];
  /** The input from the start of an item that was cut off. */
  private pending: Uint8Array[] = [];
  private pendingBytes = 0;
  /** That item is retried when its input has doubled, which keeps the cost of a long string linear. */
  private retryAtBytes = 0;

  constructor(format: ValueFormat = BASIC_FORMAT) {
    this.format = format;
  }

  /**
   * Decodes a value that extends from the offset `start` to the end of the bytes.
   *
   * @param checkShared - Called with the value if it has shared objects.
   */
  static decodeWhole(bytes: Uint8Array, start: number, format?: ValueFormat, checkShared?: ValueCheck): unknown {
    const decoder = new Decoder(format);
    decoder.decode(bytes, start);
    const value = decoder.end();
    if (decoder.shared.length > 0) checkShared?.(value);
    return value;
  }

  /**
   * Decodes the next chunk, which must not change afterwards.
   *
   * @throws Error if the bytes are malformed.
   */
  write(chunk: Uint8Array): void {
    if (this.pendingBytes === 0) {
      this.decode(chunk);
    } else {
      this.pending.push(chunk);
      this.pendingBytes += chunk.length;
      if (this.pendingBytes >= this.retryAtBytes) this.decode(joinBytes(this.pending));
    }
  }

  /**
   * Returns the value, which shares no memory with the input.
   *
   * @throws Error if the bytes are malformed.
   */
  end(): unknown {
    if (this.pendingBytes > 0) this.decode(joinBytes(this.pending));
    if (!this.isComplete) throw malformed('it is truncated');
    return this.value;
  }

  private decode(bytes: Uint8Array, from = 0): void {
    const reader = new CborReader(bytes);
    reader.offset = from;
    let start = from;
    try {
      for (; start < bytes.length; start = reader.offset) this.addItem(reader);
    } catch (error) {
      if (!(error instanceof EndOfInput)) throw error;
      this.pending = [bytes.subarray(start)];
    }

    this.pendingBytes = bytes.length - start;
    this.retryAtBytes = 2 * this.pendingBytes;
  }

  private addItem(reader: CborReader): void {
    if (this.isComplete) throw malformed('it has trailing bytes');
    const parent = this.frame;
    const item = this.readItem(reader, false);
    if (parent === null) {
      this.value = item;
    } else {
      addChild(parent, item);
    }
    while (this.frame !== null && this.frame.filled === this.frame.childCount) this.frame = this.frame.parent;
    this.isComplete = this.frame === null;
  }

  private readItem(reader: CborReader, isShared: boolean): unknown {
    const token = reader.next();
    switch (reader.major) {
      case MAJOR.map:
        return this.open('Object', {}, 2 * (token as number), isShared);
      case MAJOR.array:
        return this.open('Array', SHORT_ARRAY.slice(0, token as number), token as number, isShared);
      case MAJOR.tag:
        return this.readTagged(reader, token as number, isShared);
      case MAJOR.bytes:
        return this.register(token as Uint8Array, isShared);
      default:
        return token;
    }
  }

  private readTagged(reader: CborReader, tag: number, isShared: boolean): unknown {
    switch (tag) {
      case TAG.shared:
        if (isShared) throw malformed('it has a repeated tag');
        return this.readItem(reader, true);
      case TAG.reference: {
        const value = this.shared[reader.expect<number>('uint')];
        if (value === undefined) throw malformed('it has an unknown reference');
        return value;
      }
      case TAG.positive:
      case TAG.negative: {
        const magnitude = BigInt(`0x0${reader.expect<Uint8Array>('bytes').toHex()}`);
        return tag === TAG.positive ? magnitude : -1n - magnitude;
      }
      case TAG.set:
        return this.open('Set', new Set(), reader.expect('array'), isShared);
      case TAG.map:
        return this.open('Map', new Map(), 2 * reader.expect<number>('map'), isShared);
      case TAG.named:
        return this.readNamed(reader, isShared);
      default:
        throw malformed(`it has the unknown tag ${tag}`);
    }
  }

  private readNamed(reader: CborReader, isShared: boolean): unknown {
    const name = reader.expect('array') === 2 ? reader.expect<string>('string') : '';
    if (name === 'dictionary') {
      return this.open('Object', Object.create(null) as object, 2 * reader.expect<number>('map'), isShared);
    }
    if (name === 'Date') return this.register(new Date(Number(reader.next())), isShared);
    if (name.startsWith(TYPE_PREFIX)) {
      return this.register(this.readRegistered(reader, name.slice(TYPE_PREFIX.length)), isShared);
    }
    if (isTemporalClass(name)) {
      if (!this.format.hasTemporal) throw new TemporalRefused(malformed(UNKNOWN_TYPE).message);
      this.hasReadTemporal = true;
      return this.register(temporalFrom(reader.expect('string'), name), isShared);
    }
    if (name !== 'utf16') throw malformed(UNKNOWN_TYPE);

    let text = '';
    for (let left = reader.expect<number>('array'); left > 0; left--) {
      text += String.fromCharCode(reader.expect('uint'));
    }
    return text;
  }

  private readRegistered(reader: CborReader, name: string): object {
    const type = this.format.types.find((each) => each.name === name);
    if (type === undefined) {
      throw new TypeError(
        `The type "${name.slice(0, 100)}" is not registered. List it in the definition's types on all members, and pass the definition to connect().`,
      );
    }
    return type.fromBytes(reader.expect('bytes'));
  }

  private open(kind: Frame['kind'], container: object, childCount: number, isShared: boolean): object {
    const depth = (this.frame?.depth ?? 0) + 1;
    if (depth > this.format.maxDepth && childCount > 0) throw malformed('it is nested too deeply');
    this.frame = { parent: this.frame, depth, kind, container, childCount, filled: 0, key: undefined };
    return this.register(container, isShared);
  }

  private register(value: object, isShared: boolean): object {
    if (isShared) this.shared.push(value);
    return value;
  }
}

function addChild(frame: Frame, value: unknown): void {
  const { kind, container, key } = frame;
  const at = frame.filled++;
  if (kind === 'Array') {
    (container as unknown[])[at] = value;
  } else if (kind === 'Set') {
    (container as Set<unknown>).add(value);
  } else if (at % 2 === 0) {
    frame.key = value;
  } else if (kind === 'Map') {
    (container as Map<unknown, unknown>).set(key, value);
  } else {
    setProperty(container, key, value);
  }
}

function setProperty(object: object, key: unknown, value: unknown): void {
  if (typeof key !== 'string') throw malformed('an object has a key that is not a string');
  // Assigning to `__proto__` would change the prototype.
  if (key === '__proto__') {
    Object.defineProperty(object, key, { value, enumerable: true, writable: true, configurable: true });
  } else {
    (object as Record<string, unknown>)[key] = value;
  }
}
