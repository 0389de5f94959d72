/**
 * Dueling Paxos proposers and their acceptors, on a network that delivers each message once. A rejected proposer waits
 * for the remaining responses, then starts a ballot above all that it has seen. Ballots are the only three-digit
 * numbers in a state.
 */
const PROPOSERS = ['p', 'q'];

export const duel = (acceptors = 2) => {
  const majority = Math.floor(acceptors / 2) + 1;
  const all = Array.from({ length: acceptors }, (_, a) => a);
  const begin = (s, i) => {
    const ballot = 2 * (Math.floor(s.proposers[i].heard / 2) + 1) + i;
    const proposer = { ballot, heard: ballot, promises: [], votes: [], value: null, isRefused: false };
    return send(
      { ...s, proposers: s.proposers.with(i, proposer) },
      all.map((a) => ['prepare', ballot, a]),
    );
  };
  return {
    initial: () => [
      {
        proposers: PROPOSERS.map(() => ({
          ballot: 0,
          heard: 98,
          promises: [],
          votes: [],
          value: null,
          isRefused: true,
        })),
        acceptors: all.map(() => ({ promised: 0, vote: null })),
        messages: [],
        chosen: null,
      },
    ],
    *next(s) {
      for (const [i, name] of PROPOSERS.entries())
        if (s.proposers[i].isRefused && !s.messages.some(([, ballot]) => ballot === s.proposers[i].ballot))
          yield { action: `${name} begins`, state: begin(s, i) };
      for (const [place, message] of s.messages.entries())
        yield {
          action: `deliver ${message.join(' ')}`,
          state: deliver({ ...s, messages: s.messages.toSpliced(place, 1) }, message, majority, all),
        };
    },
  };
};

const send = (s, messages) => ({ ...s, messages: [...s.messages, ...messages].sort() });

function deliver(s, [type, ballot, a, more], majority, all) {
  const i = ballot % 2;
  const proposer = s.proposers[i];
  const set = (changes) => ({ ...s, proposers: s.proposers.with(i, { ...proposer, ...changes }) });
  const acceptor = s.acceptors[a];
  if (type === 'prepare' || type === 'accept') {
    if (ballot < acceptor.promised) return send(s, [['refused', ballot, a, acceptor.promised]]);
    const vote = type === 'accept' ? [ballot, more] : acceptor.vote;
    const changed = { ...s, acceptors: s.acceptors.with(a, { promised: ballot, vote }) };
    return send(changed, [type === 'accept' ? ['voted', ballot, a] : ['promise', ballot, a, vote]]);
  }
  if (ballot !== proposer.ballot) return s;
  if (type === 'refused') return set({ isRefused: true, heard: Math.max(proposer.heard, more) });
  if (type === 'voted') {
    const votes = [...proposer.votes, a].sort();
    return votes.length === majority ? { ...set({ votes }), chosen: proposer.value } : set({ votes });
  }
  const promises = [...proposer.promises, [a, more]].sort();
  if (promises.length !== majority) return set({ promises });
  const [latest] = promises.flatMap(([, vote]) => (vote === null ? [] : [vote])).sort(([x], [y]) => y - x);
  const value = latest?.[1] ?? PROPOSERS[i];
  return send(
    set({ promises, value }),
    all.map((to) => ['accept', ballot, to, value]),
  );
}

/** Serializes the state with the smallest ballots that preserve their order and their proposers. */
export function canonicalize(s) {
  const text = JSON.stringify(s);
  const names = new Map();
  let last = 99;
  for (const ballot of [...new Set(text.match(/\d{3}/g))].sort()) {
    last += (last + Number(ballot)) % 2 === 0 ? 2 : 1;
    names.set(ballot, last);
  }
  return text.replace(/\d{3}/g, (ballot) => names.get(ballot));
}
