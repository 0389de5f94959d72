/**
 * The rules of format level 7, and of PBFT's version 5. **Do not change the behaviour of this folder:** stored logs must
 * replay as they first ran, with the same faults, digests and error texts. `level-7.test.ts` fixes them.
 *
 * A function gets the stored instances, dates and bytes. `original` returns stored containers even in a command, which can
 * then change and move them without their views.
 */
import { FROZEN, unsupportedValue } from '../../../values/losses.ts';
import { type Draft, draftOf, type PlainKind, type Scope } from '../draft.ts';
import { Insertions } from '../insertions.ts';
import type { Originals } from '../originals.ts';
import type { Rules } from '../rules.ts';
import { openLevel7Collection } from './collections.ts';
import { SavedBytes, SavedDate } from './values.ts';

const LATE_ORIGINAL = 'original() was called after a change to the state. Call it before the first change.';

/** The transactions whose function has called `original`, even if that call has thrown. */
const exposed = new WeakSet<Scope>();

export const LEVEL_7_RULES: Rules = {
  undoesEveryChange: false,
  hasTemporal: false,
  guardsKeptViews: false,
  respectsReceiver: false,
  allowsLengthDefinition: false,
  lossOfFreezing: FROZEN,
  lossOfUnsupported: unsupportedValue,
  resultingError: (thrown) => thrown,

  openCollection: openLevel7Collection,
  openDate: (stored) => new SavedDate(stored),
  openBytes: (stored) => new SavedBytes(stored),
  guardingTypeOf: () => undefined,
  originalOf,

  isStored: (value, view, scope) => view === value || (view !== undefined && exposed.has(scope)),
  createInsertions: (scope) => (exposed.has(scope) ? new UncopiedInsertions() : new Insertions()),
  // After `original`, the filling stops at objects that have views, and so depends on what was read.
  digestsInsertions: (scope) => !exposed.has(scope),
  mayHaveBypassedViews: (scope) => exposed.has(scope),
};

function originalOf({ stored, scope }: Draft, originals: Originals): object {
  exposed.add(scope);
  if (!scope.isOpen) return stored;
  if (scope.hasWritten) throw new TypeError(LATE_ORIGINAL);
  return originals.expose(stored);
}

/** After `original`, an inserted object may be a part of the state already. A copy would end that sharing. */
class UncopiedInsertions extends Insertions {
  protected override containerFor(object: object, kind: PlainKind): object {
    return Object.isExtensible(object) && draftOf(object) === undefined ? object : super.containerFor(object, kind);
  }
}
