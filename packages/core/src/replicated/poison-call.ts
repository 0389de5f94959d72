/**
 * A *poison call* stops every member that runs it: it loops for ever, or exhausts the stack or the heap. It is in the log,
 * so it runs again at each start. A member never skips it, because a faster or larger process may have finished and
 * acknowledged it. For the same reason, the remedy offers the steps that keep the call before the one that discards it.
 */
import { withRemedy } from '../executor/failure-marks.ts';
import { messageOf } from './errors.ts';

/** Identifies one run of an application's function. It is the same on all members, and in every replay. */
export interface CallIdentity {
  /** The function, such as `version 1 of the command "add"`. */
  readonly subject: string;
  /** The call's `this.index`, which is not its log index. */
  readonly index: number;
  /** The call's `this.shard`. Other shards use the same indexes for other calls. */
  readonly shard?: number | undefined;
  /** Whether the function is PBFT's `accept`, which has no `this`. */
  readonly isAccept?: boolean;
}

/** Receives the start and the end of each call, while it is active. */
export interface CallTracker {
  readonly isActive: boolean;
  begin(call: CallIdentity): void;
  end(): void;
}

export const STACK_OVERFLOW = 'Maximum call stack size exceeded';
const LARGER_STACK = 'a larger stack, as in "node --stack-size=4000" (in KiB; it must stay below "ulimit -s")';

export const describeCall = ({ subject, index, shard }: CallIdentity): string =>
  `${subject} (this.index ${index}${shard === undefined ? '' : ` on shard ${shard}`})`;

/** @param resources - What the call may need in order to finish. */
export const poisonRemedy = (call: CallIdentity, resources: string): string =>
  [
    'The call may have been acknowledged, before a restart or by another member.',
    `First restart with ${resources}.`,
    'If all members still stop, correct that function in place, and restart them on their existing storage. Its earlier calls must keep their outcome.',
    `Only if the call can never finish, refuse it, which discards its effect: ${refusalOf(call)}.`,
  ].join(' ');

function refusalOf({ index, shard, isAccept }: CallIdentity): string {
  if (isAccept) return 'return false for its arguments';
  const condition = `${shard === undefined ? '' : `this.shard === ${shard} && `}this.index === ${index}`;
  return `write the function as a method, and begin it with \`if (${condition}) throw new Error('refused');\``;
}

/** Returns the error that stops a member after a stack overflow or a failed allocation. */
export function exhaustedIn(call: CallIdentity, cause: unknown): RangeError {
  const problem = messageOf(cause);
  const remedy = poisonRemedy(call, problem === STACK_OVERFLOW ? LARGER_STACK : 'more memory');
  return withRemedy(new RangeError(`${problem} in ${describeCall(call)}. ${remedy}`, { cause }));
}
