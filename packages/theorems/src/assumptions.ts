/**
 * Ways round the theorem. Each limits the adversary that chooses the next step: its free choice keeps a protocol undecided for ever.
 */
import { optionsOf, outOfRange, unreachable } from '@dsys/codec';
import { checkFunction } from './configurations.js';

/** Something that a protocol can rely on. */
export type Escape =
  /** From some time on, all processes trust one leader (Ω; Chandra, Hadzilacos and Toueg 1996). Steps for which `may` is false don't happen any more. */
  | Leader
  /** Delays are bounded, and a timeout is longer: the steps that `waits` names happen only when no other can. */
  | Pause
  /** Nobody chooses: the next step is drawn among all that can happen, each as likely. */
  | { readonly type: 'coin' };

/** Steps that only a leader may take. */
export interface Leader {
  readonly type: 'leader';
  /** Whether this step can still happen. */
  readonly may: (action: string) => boolean;
}

/** Steps that come after a pause longer than any delay. */
export interface Pause {
  readonly type: 'pause';
  /** Whether this step is a timeout, which waits until nothing else can happen. */
  readonly waits: (action: string) => boolean;
}

/** Throws `TypeError` or `RangeError` for an escape that is none of these types. */
export function checkEscape(under: Escape, ...types: readonly Escape['type'][]): void {
  const { type } = optionsOf(under);
  if (!types.includes(type)) throw outOfRange('under.type', types.map((each) => `'${each}'`).join(' or '), type);
  if (type === 'leader') checkFunction('under.may', (under as Leader).may);
  else if (type === 'pause') checkFunction('under.waits', (under as Pause).waits);
}

/** Takes no step away. */
const COIN: Escape = { type: 'coin' };

/** Which of these steps can happen under the escape, by their places. */
export function allowed(actions: readonly string[], under: Escape = COIN): number[] {
  const places = [...actions.keys()];
  switch (under.type) {
    case 'leader': {
      const { may } = under;
      return places.filter((place) => may(actions[place]!));
    }
    case 'pause': {
      const { waits } = under;
      const quick = places.filter((place) => !waits(actions[place]!));
      return quick.length > 0 ? quick : places;
    }
    case 'coin':
      return places;
    default:
      return unreachable(under);
  }
}
