/**
 * Checks that savepoints can undo a command that succeeds. A trial rolls back such a command on one member, so a faulty
 * savepoint makes that member diverge, even if no command ever fails.
 */
import { areEqualBytes } from '../../values/cbor/format.ts';
import type { Savepoint } from '../../values/types.ts';
import type { RegisteredType, RegisteredTypes } from '../../values/value-format.ts';

interface Saved {
  readonly type: RegisteredType;
  readonly instance: object;
  readonly before: Uint8Array;
  readonly savepoint: Savepoint;
}

export class SavepointCheck {
  /** The types for copying the state on which the command will run. They begin a savepoint for each instance. */
  readonly types: RegisteredTypes;
  private readonly saved: Saved[] = [];

  constructor(types: RegisteredTypes) {
    this.types = types.map((type) => ({ ...type, fromBytes: (bytes) => this.save(type.fromBytes(bytes), type) }));
  }

  /** Rolls back all instances of the copy. Returns the type of one that then lacks its earlier bytes, or null. */
  rollBack(): RegisteredType | null {
    const faulty = this.saved.filter((each) => !isRestored(each));
    return faulty[0]?.type ?? null;
  }

  private save(instance: object, type: RegisteredType): object {
    if (type.beginSavepoint === undefined) return instance;
    const before = new Uint8Array(type.toBytes(instance)); // It may reuse its buffer.
    this.saved.push({ type, instance, before, savepoint: type.beginSavepoint(instance) });
    return instance;
  }
}

function isRestored({ type, instance, before, savepoint }: Saved): boolean {
  try {
    savepoint.rollBack();
    return areEqualBytes(type.toBytes(instance), before);
  } catch {
    return false;
  }
}
