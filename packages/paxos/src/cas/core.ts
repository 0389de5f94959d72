/**
 * The state machine of a CASPaxos node. Any node accepts any request; there is no leader and no replicated log.
 *
 *     proposer.ts            runs ballots
 *     timeouts.ts            adapts their timeouts to slow disks
 *     apply-changes.ts       applies change functions to the latest value
 *     acceptor.ts            promises and votes per key
 *     membership-change.ts   reconfiguration
 *     write-probe.ts         checks that the remaining voters can write, before a removal
 *     key-migration.ts       copies all keys to the new members
 *     delete.ts              removes a deleted key from all acceptors
 *     tombstone-gc.ts        retries unfinished removals
 *     key-limits.ts          bounds the numbers of keys and tombstones
 *     durability.ts          tracks durable and in-flight writes
 *     compaction.ts          frees obsolete records
 *
 * Keys are independent, but are batched into the same messages and writes.
 *
 * `docs/decisions/0064-caspaxos.md` has the differences from the paper, and their reasons.
 */

import { unreachable } from '@dsys/codec';
import type { Command, CoreOf, Input, Output, Rename } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { onAccept, onPrepare } from './acceptor.ts';
import { newTurn, sendParts } from './batch.ts';
import { maybeCompact } from './compaction.ts';
import { onRemoveKey } from './delete.ts';
import { onPersisted, onWriteRefused, persistChanges } from './durability.ts';
import { fingerprintState } from './fingerprint.ts';
import { keyAdmission } from './key-limits.ts';
import { broadcastAdopted, migrateKeys, onKeyMigrated } from './key-migration.ts';
import {
  adopt,
  changeMembers,
  expectMembers,
  onAdopted,
  onGreeting,
  onMembersDecided,
  onMembersDue,
  onMembersVote,
} from './membership-change.ts';
import { type CasMessage, type CasPart, MEMBERS_KEY } from './message.ts';
import { begin, onAccepted, onPromise, onRefused, onWorkDue } from './proposer.ts';
import { type CasRequest, decodeRequest } from './request.ts';
import { enqueue } from './requests.ts';
import { type CasState, sendTo, type Turn, type Work } from './state.ts';
import { sweep } from './tombstone-gc.ts';
import type { CasAnswer, CasTypes } from './types.ts';
import { applyWriteVersion, recordPeerVersion } from './versions.ts';

/**
 * The deterministic state machine of a CASPaxos node. It does no I/O. Created by `recover` on the protocol that
 * {@link casPaxos} returns.
 */
export class CasPaxosCore implements CoreOf<CasTypes> {
  private readonly s: CasState;

  /** @internal */
  constructor(state: CasState) {
    this.s = state;
  }

  step(input: Input<CasTypes>, now: number): Output<CasTypes>[] {
    const t = newTurn(now);
    handleInput(this.s, t, input);
    migrateKeys(this.s, t);
    settle(this.s, t);
    maybeCompact(this.s, t);
    applyWriteVersion(this.s, t.out);
    return t.out;
  }

  deadline(): number | null {
    const { wakeAtMs, tombstoneGcAtMs, writeRetryAtMs, membershipPollAtMs } = this.s;
    let earliest = wakeAtMs;
    for (const at of [tombstoneGcAtMs, writeRetryAtMs, membershipPollAtMs]) {
      if (at !== null && (earliest === null || at < earliest)) earliest = at;
    }
    return earliest;
  }

  /**
   * The complete state, for monitors and visualizations. Read-only.
   *
   * @internal
   */
  get state(): Readonly<CasState> {
    return this.s;
  }

  clone(): this {
    const { s } = this;
    const works = new Map(
      Array.from(s.proposals, ([key, work]) => {
        const requests = work.requests.map((request) => ({ ...request }));
        return [key, { ...work, requests, attempt: work.attempt && { ...work.attempt } }];
      }),
    );

    return new CasPaxosCore({
      ...s,
      random: { ...s.random },
      slots: new Map(Array.from(s.slots, ([key, slot]) => [key, { ...slot }])),
      tombstones: new Map(s.tombstones),
      proposals: works,
      cachedVotes: new Map(s.cachedVotes),
      pendingDeletes: new Map(s.pendingDeletes),
      written: [...s.written],
      epochReports: new Map(s.epochReports),
      versions: new Map(s.versions),
      keysToMigrate: s.keysToMigrate && new Set(s.keysToMigrate),
      change: s.change && { ...s.change },
    }) as this;
  }

  fingerprint(now: number, rename?: Rename): string {
    return fingerprintState(this.s, now, rename);
  }
}

function handleInput(s: CasState, t: Turn, input: Input<CasTypes>): void {
  switch (input.type) {
    case 'receive':
      recordPeerVersion(s, input.from, input.message);
      return receive(s, t, input.from, input.message);
    case 'propose':
      return propose(s, t, input.commands);
    case 'timeout':
      return onTimeout(s, t);
    case 'persisted': {
      const { durableEpoch } = s;
      onPersisted(s, t, input.id, input.position);
      return s.durableEpoch === durableEpoch ? undefined : broadcastAdopted(s, t);
    }
    case 'changeMembers':
      return changeMembers(s, t, input);
    case 'refused':
      return onWriteRefused(s, t, input.id);
    default: // This protocol has no state machine or snapshots.
      return;
  }
}

/** Ends a step: delivers the parts addressed to this node, then issues the writes and messages. */
export function settle(s: CasState, t: Turn): void {
  // Handling a part can produce more. After a configuration change, drop the parts from the previous epoch.
  while (t.toSelf.length > 0) {
    const { era } = s.members;
    for (const part of t.toSelf.splice(0)) if (s.members.era === era) handlePart(s, t, s.id, part);
  }
  persistChanges(s, t);
  if (s.tombstoneGcAtMs === null && (s.tombstones.size > 0 || s.pendingDeletes.size > 0)) {
    s.tombstoneGcAtMs = t.now + s.settings.tombstoneGcIntervalMs;
  }
  sendParts(s, t);
}

function receive(s: CasState, t: Turn, from: NodeId, { mark = s.group.mark, era = 1, parts }: CasMessage): void {
  if (mark !== s.configurationHash && mark !== 0 && s.configurationHash !== 0) return;

  if (s.configurationHash === 0) s.configurationHash = mark;
  for (const part of parts) {
    // The transport may admit non-members, whose votes must not count. From a non-member, accept only `greeting` and
    // `adopted`.
    if (part.type === 'members') {
      adopt(s, t, part.members);
    } else if (
      era === s.members.era &&
      (s.nodes.includes(from) || part.type === 'greeting' || part.type === 'adopted')
    ) {
      handlePart(s, t, from, part);
    }
  }

  if (era < s.members.era) {
    sendTo(s, t, from, { type: 'members', key: MEMBERS_KEY, members: s.members });
  } else if (era > s.members.era) {
    sendTo(s, t, from, { type: 'greeting', key: MEMBERS_KEY });
  }
}

function handlePart(s: CasState, t: Turn, from: NodeId, part: CasPart): void {
  switch (part.type) {
    case 'prepare':
      return onPrepare(s, t, from, part.key, part.ballot);
    case 'promise':
      return onPromise(s, t, from, part);
    case 'accept':
      if (part.key === MEMBERS_KEY) expectMembers(s, t);
      return onAccept(s, t, from, part.key, part.vote);
    case 'accepted':
      onAccepted(s, t, from, part.key, part.ballot);
      if (t.members !== null) onMembersDecided(s, t, t.members);
      t.members = null;
      if (part.key === MEMBERS_KEY) onMembersVote(s, t, from, part.ballot);
      return;
    case 'refused':
      return onRefused(s, t, from, part);
    case 'forget':
      return onRemoveKey(s, t, part.key, part.ballot);
    case 'carried':
      return onKeyMigrated(s, t, part.key);
    case 'greeting':
      return onGreeting(s, t, from);
    case 'members':
      return adopt(s, t, part.members);
    case 'adopted':
      return onAdopted(s, t, from, part);
    default:
      return unreachable(part);
  }
}

/** Batches all of a step's requests for the same key into one ballot. */
function propose(s: CasState, t: Turn, commands: readonly Command[]): void {
  const touched: Work[] = [];
  const admitsKey = keyAdmission(s);
  for (const { ref, bytes } of commands) {
    const request = decodeRequest(bytes);
    const refusal = request === null ? UNREADABLE : refusalOf(s, request, admitsKey);
    if (request === null || refusal !== null) {
      t.out.push({ type: 'answer', ref, answer: refusal ?? UNREADABLE });
      continue;
    }
    const work = enqueue(s, t, request, ref);
    if (work.attempt === null) touched.push(work);
  }

  // Start the ballots last, so that each includes all requests for its key.
  for (const work of touched) if (work.requests.length > 0) begin(s, t, work.requests[0]!.key, work);
}

const UNREADABLE: CasAnswer = {
  outcome: 'faulty',
  fault: 'The command is not a valid register request. Create it with encodeRequest.',
};

/** Admission control. */
function refusalOf(
  { settings, pendingRequestCount, nodes, id }: CasState,
  request: CasRequest,
  admitsKey: (request: CasRequest) => boolean,
): CasAnswer | null {
  if (!nodes.includes(id)) return { outcome: 'unavailable' };
  if (pendingRequestCount >= settings.maxPendingRequests) return { outcome: 'busy' };
  return admitsKey(request) ? null : { outcome: 'too-many-keys' };
}

function onTimeout(s: CasState, t: Turn): void {
  if (s.writeRetryAtMs !== null && t.now >= s.writeRetryAtMs) s.writeRetryAtMs = null;
  if (s.wakeAtMs !== null && t.now >= s.wakeAtMs) onWorkDue(s, t);
  if (s.membershipPollAtMs !== null && t.now >= s.membershipPollAtMs) onMembersDue(s, t);
  if (s.tombstoneGcAtMs === null || t.now < s.tombstoneGcAtMs) return;
  s.tombstoneGcAtMs = null;
  sweep(s, t);
}
