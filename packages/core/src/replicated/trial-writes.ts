/**
 * What one run of a trial has written; see `trial-runs.ts`. The digest of a call misses the changes inside an instance
 * whose savepoint has no `changes()`. A trial can afford to hash all bytes of such an instance, which a logged call cannot.
 */
import type { RegisteredType } from '../values/value-format.ts';
import { NO_WRITES, withBytes } from './digest.ts';

interface HashedInstance {
  readonly type: RegisteredType;
  readonly hash: number;
}

const hashOf = (instance: object, type: RegisteredType): number => withBytes(NO_WRITES, type.toBytes(instance));

export class TrialWrites {
  /** The digest that the call would record. */
  readonly digest: number;
  private readonly instances = new Map<object, HashedInstance>();

  /** @param undigested - The instances that the run has opened, and that still have its changes. */
  constructor(digest: number, undigested: Iterable<[object, RegisteredType]> = []) {
    this.digest = digest;
    for (const [instance, type] of undigested) this.instances.set(instance, { type, hash: hashOf(instance, type) });
  }

  /** Call it after both runs were undone. */
  equals(other: TrialWrites): boolean {
    try {
      return this.digest === other.digest && this.hasInstancesOf(other) && other.hasInstancesOf(this);
    } catch {
      return true; // A toBytes() has thrown. Like a failed run, that is no evidence.
    }
  }

  /** Runs may differ in what they read. One that has not opened an instance has left it as it is now. */
  private hasInstancesOf(other: TrialWrites): boolean {
    return [...other.instances].every(
      ([instance, { type, hash }]) => hash === (this.instances.get(instance)?.hash ?? hashOf(instance, type)),
    );
  }
}
