import { type DriverStatus, type Health, type HealthReason, maskConfiguration } from '@dsys/core/driver';
import { exhaustedLimit } from '../cas/key-limits.ts';
import type { CasMembers } from '../cas/members.ts';
import { MEMBERS_KEY } from '../cas/message.ts';
import { type CasState, mayVote } from '../cas/state.ts';

/** Health of a {@link CasRegister}. A node that is not a member, or that refuses new keys, is live but not ready. */
export interface CasRegisterHealth extends Omit<Health, 'reasons'> {
  /** Reasons why the node is not live or not ready. */
  readonly reasons: readonly {
    readonly code: HealthReason['code'] | 'not-a-member' | 'too-many-keys';
    readonly detail: string;
  }[];
}

/** Current state of a {@link CasRegister} and its driver. */
export interface CasRegisterStatus extends DriverStatus {
  /** The cluster name. */
  readonly cluster: string;
  /** The latest configuration that this node knows, or `null` on a joining node that has not received one. */
  readonly members: CasMembers | null;
  /** Configuration epoch of `members`. It starts at 1 and grows with membership changes; 0 if no members are known. */
  readonly configEpoch: number;
  /** Configuration epoch in which this node became a member, or `null` if it is not a member. */
  readonly memberSince: number | null;
  /** Generation number of this node's storage. */
  readonly incarnation: number;
  /** Number of keys on this node, including tombstones. */
  readonly keys: number;
  /** Number of keys without a value that await garbage collection. */
  readonly deletedKeys: number;
  /** Number of keys with pending requests on this node. */
  readonly busyKeys: number;
  /** Whether this node is running and may vote. */
  readonly isVoter: boolean;
}

export function statusOf(driver: DriverStatus, state: Readonly<CasState>): CasRegisterStatus {
  const { era, voters, next } = state.members;
  const self = [...voters, ...(next ?? [])].find(
    ({ id, incarnation }) => id === state.id && incarnation === state.settings.incarnation,
  );

  return {
    ...driver,
    cluster: state.group.cluster,
    members: era === 0 ? null : maskConfiguration(state.members),
    configEpoch: era,
    memberSince: self?.since ?? null,
    incarnation: state.settings.incarnation,
    keys: state.slots.size - (state.slots.has(MEMBERS_KEY) ? 1 : 0),
    deletedKeys: state.tombstones.size,
    busyKeys: state.proposals.size,
    isVoter: driver.state === 'running' && mayVote(state),
  };
}

export function healthOf(health: Health, state: Readonly<CasState>): CasRegisterHealth {
  const { nodes, id } = state;
  if (!health.live) return health;
  const reasons: CasRegisterHealth['reasons'][number][] = [...health.reasons];
  if (!nodes.includes(id)) {
    const detail = 'not a member: this node is waiting to be added by a membership change, or was removed by one';
    reasons.push({ code: 'not-a-member', detail });
  }
  const limit = exhaustedLimit(state);
  if (limit !== null) reasons.push({ code: 'too-many-keys', detail: limit });
  return { ...health, ready: reasons.length === 0, reasons };
}
