/**
 * What a transaction does where format levels differ. The runner selects one object of rules for the level of its log.
 *
 * A log must replay as it first ran, so the rules of a released level never change. Those of level 7 are in
 * `frozen-level-7/`. Each object lists its properties in the order of the interface, so that V8 gives all one shape.
 */
import { FROZEN_VIEW, type Loss, NATIVE_COPY, unsupportedValue } from '../../values/losses.ts';
import { type RegisteredType, type RegisteredTypes, typeOf } from '../../values/value-format.ts';
import type { Collection, CollectionKind } from './collection-draft.ts';
import { openCollection } from './collection-view.ts';
import { BytesCopy, DateCopy } from './copied-values.ts';
import type { Draft, Scope, Watched } from './draft.ts';
import { Insertions } from './insertions.ts';
import type { Originals } from './originals.ts';
import { UNCLONEABLE, withCloneRemedy } from './view-errors.ts';

export interface Rules {
  /** Whether a transaction sees and can undo every change. Trials and concurrent readers depend on that. */
  readonly undoesEveryChange: boolean;
  /** Whether the state can hold Temporal values. */
  readonly hasTemporal: boolean;
  /** Whether a view that has outlived its transaction refuses writes, and leads only to other views and to copies. */
  readonly guardsKeptViews: boolean;
  /** Whether an assignment to an object that inherits from a view stays in that object. */
  readonly respectsReceiver: boolean;
  /** Whether an array's `length` can be assigned through a proxy of its view. */
  readonly allowsLengthDefinition: boolean;
  /** The reason for refusing to freeze or seal a view. */
  readonly lossOfFreezing: Loss;
  /** Returns the reason for refusing an inserted value that is neither plain nor registered. */
  lossOfUnsupported(value: unknown): Loss;
  /** Returns the error to store as the result of an ordered function that has thrown. */
  resultingError(thrown: unknown): unknown;

  openCollection(stored: Collection, kind: CollectionKind, scope: Scope): Watched;
  openDate(stored: Date): Watched;
  openBytes(stored: Uint8Array): Watched;
  /** Returns the type that copies an instance or begins its savepoint. Without one, a function gets the instance itself. */
  guardingTypeOf(types: RegisteredTypes, instance: object): RegisteredType | undefined;
  /** Returns the result of `original` for a draft's view. */
  originalOf(draft: Draft, originals: Originals): object;

  /** Whether a value that a function inserts is a stored object. `view` is the function's view of that value, if any. */
  isStored(value: unknown, view: unknown, scope: Scope): boolean;
  /** Called at a transaction's first insertion. */
  createInsertions(scope: Scope): Insertions;
  /** Whether the contents of inserted objects are part of a command's digest. */
  digestsInsertions(scope: Scope): boolean;
  /** Whether a command may have changed a stored container without its view. */
  mayHaveBypassedViews(scope: Scope): boolean;
}

/** The rules of format level 8, and of PBFT's version 6. */
export const CURRENT_RULES: Rules = {
  undoesEveryChange: true,
  hasTemporal: true,
  guardsKeptViews: true,
  respectsReceiver: true,
  allowsLengthDefinition: true,
  lossOfFreezing: FROZEN_VIEW,
  lossOfUnsupported: (value) => (value === UNCLONEABLE ? NATIVE_COPY : unsupportedValue(value)),
  resultingError: withCloneRemedy,

  openCollection,
  openDate: (stored) => new DateCopy(stored),
  openBytes: (stored) => new BytesCopy(stored),
  guardingTypeOf: typeOf,
  originalOf: (draft, originals) => originals.of(draft),

  isStored: (value, view) => view === value,
  createInsertions: () => new Insertions(),
  digestsInsertions: () => true,
  mayHaveBypassedViews: () => false,
};
