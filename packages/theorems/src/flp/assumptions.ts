/**
 * Assumptions that circumvent FLP. Each restricts the adversarial scheduler, whose free choice can prevent a decision
 * forever.
 */
import { outOfRange, requireOptions, resolveOptions, unreachable } from '@dsys/codec';
import { checkFunction } from '../state-space/configuration-graph.ts';

/** A restriction on the scheduler that a protocol may rely on. */
export type Assumption =
  /** All processes eventually trust one leader (Ω; Chandra, Hadzilacos and Toueg 1996). */
  | Leader
  /** Delays are bounded, and timeouts exceed the bound. */
  | Pause
  /** The next step is chosen uniformly at random. */
  | { readonly type: 'coin' };

/** The assumption of an eventual leader. */
export interface Leader {
  readonly type: 'leader';
  /** Returns whether the action can still happen once there is a leader. */
  readonly may: (action: string) => boolean;
}

/** The assumption that timeouts exceed all message delays. */
export interface Pause {
  readonly type: 'pause';
  /** Returns whether the action is a timeout, which happens only when no other action is enabled. */
  readonly waits: (action: string) => boolean;
}

const FIELDS = {
  leader: { type: true, may: true },
  pause: { type: true, waits: true },
  coin: { type: true },
} as const;

/** Throws `TypeError` or `RangeError` unless the assumption has one of these types. */
export function checkAssumption(assumption: Assumption, ...types: readonly Assumption['type'][]): void {
  const { type } = requireOptions(assumption);
  if (!types.includes(type)) throw outOfRange('assumption.type', types.map((each) => `'${each}'`).join(' or '), type);

  resolveOptions('assumption', assumption as object, FIELDS[type]);
  if (type === 'leader') {
    checkFunction('assumption.may', (assumption as Leader).may);
  } else if (type === 'pause') {
    checkFunction('assumption.waits', (assumption as Pause).waits);
  }
}

/** Allows every action. */
const COIN: Assumption = { type: 'coin' };

/** Returns the indexes of the actions that the assumption allows. */
export function allowed(actions: readonly string[], assumption: Assumption = COIN): number[] {
  const places = [...actions.keys()];
  switch (assumption.type) {
    case 'leader': {
      const { may } = assumption;
      return places.filter((place) => may(actions[place]!));
    }
    case 'pause': {
      const { waits } = assumption;
      const quick = places.filter((place) => !waits(actions[place]!));
      return quick.length > 0 ? quick : places;
    }
    case 'coin':
      return places;
    default:
      return unreachable(assumption);
  }
}
