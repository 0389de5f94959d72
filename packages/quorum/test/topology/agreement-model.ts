/**
 * A model of the agreement on one epoch, built on `agreement.ts` and the acceptor rules of `@dsys/core/synod`.
 *
 * A request can arrive at any time after it was sent, repeatedly, or never. A response arrives at once or never, which
 * covers delayed responses too, because they affect only their own ballot. A node that was declared lost keeps running.
 */
import { afterAccept, afterPrepare } from '@dsys/core/synod';
import {
  earlierValueOf,
  hasAcceptQuorum,
  hasPromiseQuorum,
  quorumAfter,
  startProposal,
  withAccept,
  withPromise,
  withValue,
} from '../../src/topology/agreement.ts';
import { compareEpochs, diskOf, idsOf, isAdmitted } from '../../src/topology/topology.ts';
import { search } from './search.ts';

const REAL_RULES = { isAdmitted, quorumAfter, earlierValueOf, withValue, afterAccept };
const EMPTY_DISK_ID = 999;

/**
 * Searches all runs of the ballots of `proposers`, which are in ascending order, for the epoch after `base`. Each can
 * declare one of the nodes in `lost` lost, and one of the disks in `wipes` can be emptied. `rules` replaces real rules.
 */
export function checkAgreement({ base, proposers, lost, wipes, rules: replaced = {} }) {
  const rules = { ...REAL_RULES, ...replaced };
  const ids = idsOf(base.disks);
  const decisions = new Set();
  const takesPart = ({ acceptors, emptied }, id) =>
    !acceptors[id].hasLearned && rules.isAdmitted(base, id, id === emptied ? EMPTY_DISK_ID : diskOf(base, id).diskId);

  function* starts(state, i) {
    const id = proposers[i];
    if (!takesPart(state, id)) return;
    const ballot = { round: i + 1, incarnation: 1, boot: 1, id };
    // The proposer may not have heard of the emptied disk yet.
    for (const replacedDisks of state.emptied === null ? [[]] : [[], [state.emptied]])
      for (const declared of [[], ...lost.filter((other) => other !== id).map((other) => [other])]) {
        const gone = [...replacedDisks, ...declared];
        const proposal = startProposal(ballot, rules.quorumAfter(base, gone));
        yield [
          `${id} starts ballot ${i + 1} without [${gone}]`,
          { ...state, ballots: state.ballots.with(i, proposal) },
        ];
      }
  }

  function* deliveries(state, i, id) {
    const proposal = state.ballots[i];
    const { ballot, value } = proposal;
    const isListening = takesPart(state, ballot.id);
    const after = (acceptor, next) => ({
      ...state,
      acceptors: { ...state.acceptors, [id]: acceptor },
      ballots: state.ballots.with(i, next),
    });
    const promised = afterPrepare(state.acceptors[id], ballot);
    if (promised === null && value === null) return;
    if (promised !== null) yield [`${id} promises ballot ${i + 1}, unheard`, after(promised, proposal)];
    if (value === null) {
      if (isListening) yield [`${id} promises ballot ${i + 1}`, after(promised, withPhase2(proposal, id, promised))];
      return;
    }
    const voted = rules.afterAccept(state.acceptors[id], { ballot, value });
    if (voted === null) return;
    yield [`${id} votes in ballot ${i + 1}, unheard`, after(voted, proposal)];
    if (!isListening) return;
    const next = after(voted, withAccept(proposal, id));
    if (hasAcceptQuorum(next.ballots[i])) next.acceptors[ballot.id] = { promised: null, vote: null, hasLearned: true };
    yield [`${id} votes in ballot ${i + 1}`, next];
  }

  function withPhase2(before, id, { vote }) {
    const proposal = withPromise(before, id, vote);
    if (!hasPromiseQuorum(proposal)) return proposal;
    // The values of the ballots differ in `origin`.
    const own = { ...base, epoch: base.epoch + 1, origin: proposal.ballot.round };
    return rules.withValue(proposal, base, rules.earlierValueOf(proposal) ?? own);
  }

  function* stepsFrom(state) {
    for (const id of state.emptied === null ? wipes : [])
      yield [`empty the disk of ${id}`, { ...state, emptied: id, acceptors: { ...state.acceptors, [id]: BLANK } }];
    for (const [i, proposal] of state.ballots.entries())
      if (proposal === null) yield* starts(state, i);
      else for (const id of proposal.quorum.acceptors) if (takesPart(state, id)) yield* deliveries(state, i, id);
  }

  function violationIn({ ballots }) {
    const decided = ballots.filter((proposal) => proposal?.value && hasAcceptQuorum(proposal));
    decisions.add(
      decided
        .map(({ quorum }) => (quorum.isForced ? 'forced' : 'majority'))
        .sort()
        .join(),
    );
    for (const a of decided)
      for (const b of decided) {
        if (nameOf(a.value) === nameOf(b.value)) continue;
        const order = compareEpochs(a.value, b.value);
        if (!a.quorum.isForced && !b.quorum.isForced) return 'majorities choose one value';
        if (!b.quorum.isForced && order <= 0) return 'a forced epoch takes precedence';
        if (order === 0 && a.quorum.isForced && a.accepts.some((id) => b.accepts.includes(id)))
          return 'only disjoint forced quorums decide equal epochs';
      }
    return null;
  }

  const result = search({
    initial: {
      acceptors: Object.fromEntries(ids.map((id) => [id, BLANK])),
      ballots: proposers.map(() => null),
      emptied: null,
    },
    keyOf: ({ acceptors, ballots, emptied }) =>
      [emptied, ...ids.map((id) => acceptorKeyOf(acceptors[id])), ...ballots.map(proposalKeyOf)].join(' '),
    stepsFrom,
    violationIn,
  });
  return { ...result, decisions };
}

const BLANK = { promised: null, vote: null, hasLearned: false };

const nameOf = ({ origin, forced }) => `${origin}.${forced}`;

/** A vote's ballot determines its value. */
const acceptorKeyOf = ({ promised, vote, hasLearned }) =>
  hasLearned ? 'learned' : `${promised?.round ?? 0}${vote?.ballot.round ?? 0}`;

function proposalKeyOf(proposal) {
  if (proposal === null) return '';
  const { quorum, promises, value, accepts } = proposal;
  const responses = quorum.acceptors.map((id) => id + Number(value === null ? promises.has(id) : accepts.includes(id)));
  const highest = Math.max(0, ...Array.from(promises.values(), (vote) => vote?.ballot.round ?? 0));
  return `${quorum.size}${+quorum.isForced}${responses.join('')}:${value === null ? highest : nameOf(value)}`;
}
