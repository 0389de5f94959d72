/**
 * Decides which shared objects a checksum covers by value, as if each reference had its own copy.
 *
 * A command may store a constant of its module, such as an empty list, in many records. After a restore, the old records
 * share a copy, and new records share the constant. The state equals that of the other members, but its bytes differ.
 *
 * The rule is part of format levels 3 to 5: changing it changes checksums.
 */
import { isObject } from './format.ts';
import { type Source, Walker } from './walker.ts';

/** Maximum number of values, characters and bytes. It bounds the repeated work, and excludes cycles. */
const MAX_SIZE = 256;

/** Removes the small objects from a set of shared ones. It can pause after each. */
export function* removeSmallObjects(shared: Set<object>, { format }: Source): Generator<undefined, void> {
  const wide = new Set<object>();
  for (const value of shared) {
    if (new Sizer({ value, name: 'state', isState: true, format }, wide).isSmall()) shared.delete(value);
    yield;
  }
}

class Sizer extends Walker {
  /** Objects with too many children or bytes. Many records may refer to one, and measuring it for each would be quadratic. */
  private readonly wide: Set<object>;

  constructor(source: Source, wide: Set<object>) {
    super(source);
    this.wide = wide;
  }

  isSmall(): boolean {
    return this.advance(MAX_SIZE) && this.stepsLeft >= 0;
  }

  protected visit(value: unknown): void {
    if (typeof value === 'string') this.stepsLeft -= value.length;
    if (!isObject(value)) return;

    const kind = this.kindOf(value);
    if (kind === 'Uint8Array') {
      this.stepsLeft -= (value as Uint8Array).byteLength;
    } else if (this.wide.has(value)) {
      this.stepsLeft = -1;
    } else if (kind === 'registered') {
      const { length } = this.registeredTypeOf(value)!.toBytes(value);
      this.stepsLeft -= length;
      if (length > MAX_SIZE) this.wide.add(value);
    } else if (this.enter(value, kind) > MAX_SIZE) {
      this.wide.add(value);
    }
  }

  protected override visitKey(key: string): void {
    this.stepsLeft -= key.length;
  }
}
