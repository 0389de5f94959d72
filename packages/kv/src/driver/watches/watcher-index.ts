/** Finds the watchers of a key, without testing the others. */
import { xxh32 } from '@dsys/hash';
import { isSingleKey } from '../../keys.ts';
import { IntervalTree } from './interval-tree.ts';
import type { Watcher } from './watcher.ts';

export class WatcherIndex {
  /** The watchers of single keys, by the key's hash. */
  private readonly byKey = new Map<number, Set<Watcher>>();
  /** The other watchers. */
  private readonly byRange = new IntervalTree<Watcher>();

  get isEmpty(): boolean {
    return this.byKey.size === 0 && this.byRange.isEmpty;
  }

  add(watcher: Watcher): void {
    if (!isSingleKey(watcher.request)) return this.byRange.add(watcher.request, watcher);
    const hash = xxh32(watcher.request.key);
    this.byKey.set(hash, (this.byKey.get(hash) ?? new Set<Watcher>()).add(watcher));
  }

  /** The watcher must be in the index. */
  delete(watcher: Watcher): void {
    if (!isSingleKey(watcher.request)) return this.byRange.delete(watcher.request, watcher);
    const hash = xxh32(watcher.request.key);
    const others = this.byKey.get(hash)!;
    others.delete(watcher);
    if (others.size === 0) this.byKey.delete(hash);
  }

  /** Returns the watchers of a key, and those of other keys with the same hash. */
  candidatesFor(key: Uint8Array): Watcher[] {
    const ofRanges = this.byRange.containing(key);
    const ofKey = this.byKey.size === 0 ? undefined : this.byKey.get(xxh32(key));
    return ofKey === undefined ? ofRanges : [...ofKey, ...ofRanges];
  }
}
