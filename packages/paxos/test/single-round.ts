/**
 * Models of "Simple Paxos", which decides a value in one round trip. Sending the value with the prepare is unsafe. Five
 * published schemes do save a round, each under a precondition. Each is model-checked twice: as published, and without
 * its precondition.
 *
 * An acceptor's promise or vote, including its response, is one atomic step. Delays need no steps, because a delayed
 * message is simply an action not yet taken.
 */

/** The `[ballot, value]` of an acceptor that has not voted. */
const NONE = [-1, ''];

/**
 * Each proposer has a `ballot` and `propose(promises, slot)`, which returns the value to send, or `null` to wait.
 * `promises` has the latest vote of each acceptor that has promised, and `null` for the others. `carries` piggybacks
 * the prepare for that ballot, the same proposer's next one, on each accept. Without `binds`, acceptors report their
 * votes but promise nothing.
 */
export const paxos = ({ acceptors = 3, slots = 1, proposers, binds = true }) => ({
  initial: () => [
    {
      promised: Array(acceptors).fill(-1),
      votes: Array(slots).fill(Array(acceptors).fill([])),
      promises: proposers.map(() => Array(slots).fill(Array(acceptors).fill(null))),
      sent: proposers.map(() => Array(slots).fill(null)),
      hasAsked: proposers.map(() => false),
    },
  ],
  fingerprint: JSON.stringify,
  *next(state) {
    for (const [p, { ballot, propose, carries, asks = true }] of proposers.entries()) {
      for (const [a, promised] of state.promised.entries()) {
        if (asks && ballot > promised && state.sent[p][0] === null) {
          const asked = { ...state, hasAsked: state.hasAsked.with(p, true) };
          yield { action: `a${a + 1} promises ${ballot}`, state: promise(asked, a, p, binds ? ballot : promised) };
        }
        for (const [slot, value] of state.sent[p].entries()) {
          const votes = state.votes[slot][a];
          if (value === null || ballot < promised || votes.some(([earlier]) => earlier === ballot)) continue;
          const voted = {
            ...state,
            promised: state.promised.with(a, ballot),
            votes: state.votes.with(slot, state.votes[slot].with(a, [...votes, [ballot, value]])),
          };
          const next = proposers.findIndex((other) => other.ballot === carries);
          yield {
            action: `a${a + 1} accepts ${value} in ${ballot}`,
            state: next < 0 ? voted : promise(voted, a, next, carries),
          };
        }
      }
      for (const [slot, sent] of state.sent[p].entries()) {
        const value = sent === null ? propose(state.promises[p][slot], slot) : null;
        if (value !== null)
          yield {
            action: `${value} is proposed in ${ballot}`,
            state: { ...state, sent: state.sent.with(p, state.sent[p].with(slot, value)) },
          };
      }
    }
  },
});

/** Makes the acceptor promise and report its latest vote in each slot. */
function promise(state, acceptor, proposer, ballot) {
  const promises = state.promises[proposer].map((slot, i) =>
    slot.with(acceptor, state.votes[i][acceptor].at(-1) ?? NONE),
  );
  return {
    ...state,
    promised: state.promised.with(acceptor, ballot),
    promises: state.promises.with(proposer, promises),
  };
}

/** The values that `needed` acceptors voted for in one ballot of this slot, in the order of the ballots. */
export function chosen(state, needed = 2, slot = 0) {
  const votes = state.votes[slot].flat().map(([ballot, value]) => `${ballot} ${value}`);
  const won = [...new Set(votes)].filter((vote) => votes.filter((other) => other === vote).length >= needed);
  return won.sort().map((vote) => vote.split(' ')[1]);
}

const count = (promises) => promises.filter((vote) => vote !== null).length;
const latest = (promises) => promises.filter((vote) => vote !== null).reduce((a, b) => (b[0] > a[0] ? b : a), NONE)[1];

/** Classic Paxos: after a majority promises, proposes the latest vote, or `own` if there is none. */
export const classic = (ballot, own) => ({
  ballot,
  propose: (promises) => (count(promises) >= 2 ? latest(promises) || own : null),
});

/** A proposer that sends its value at once. */
export const atOnce = (ballot, own) => ({ ballot, propose: () => own, asks: false });

/** A register: each change builds on the latest value. `needed` promises allow it. */
export const change = (ballot, letter, { needed = 2, carries } = {}) => ({
  ballot,
  carries,
  propose: (promises) => (count(promises) >= needed ? latest(promises) + letter : null),
});

export { count, latest };
