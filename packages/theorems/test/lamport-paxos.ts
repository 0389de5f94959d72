/**
 * Lamport's specification of Paxos without proposer state (tlaplus/Examples, `PaxosHowToWinATuringAward/Paxos.tla`).
 * Sent messages form a grow-only set of strings: `1a 0`, `1b a 1 mbal mval`, `2a 0 v`, `2b a 0 v`.
 */
const ACCEPTORS = [0, 1, 2];
const QUORUMS = [
  [0, 1],
  [0, 2],
  [1, 2],
];
const VALUES = ['v', 'w'];

export const lamportPaxos = (ballots) => ({
  initial: () => [{ maxBal: [-1, -1, -1], maxVBal: [-1, -1, -1], maxVal: [null, null, null], messages: [] }],
  *next(s) {
    const sent = (state, message) => ({ ...state, messages: [...state.messages, message].sort() });
    const isNew = (message) => !s.messages.includes(message);
    for (const b of ballots) {
      if (isNew(`1a ${b}`)) yield { action: `1a ${b}`, state: sent(s, `1a ${b}`) };
      for (const v of VALUES) if (mayPropose(s, b, v)) yield { action: `2a ${b} ${v}`, state: sent(s, `2a ${b} ${v}`) };
      for (const a of ACCEPTORS) {
        if (b > s.maxBal[a] && !isNew(`1a ${b}`)) {
          const promise = `1b ${a} ${b} ${s.maxVBal[a]} ${s.maxVal[a]}`;
          yield { action: promise, state: sent({ ...s, maxBal: s.maxBal.with(a, b) }, promise) };
        }
        for (const v of VALUES) {
          const vote = `2b ${a} ${b} ${v}`;
          if (b < s.maxBal[a] || isNew(`2a ${b} ${v}`) || !isNew(vote)) continue;
          const voted = { maxBal: s.maxBal.with(a, b), maxVBal: s.maxVBal.with(a, b), maxVal: s.maxVal.with(a, v) };
          yield { action: vote, state: sent({ ...s, ...voted }, vote) };
        }
      }
    }
  },
});

function mayPropose(s, b, v) {
  if (VALUES.some((each) => s.messages.includes(`2a ${b} ${each}`))) return false;
  return QUORUMS.some((quorum) => {
    const promises = quorum.map((a) => s.messages.find((message) => message.startsWith(`1b ${a} ${b} `)));
    if (promises.includes(undefined)) return false;
    const votes = promises.map((promise) => promise.split(' ').slice(3)).filter(([ballot]) => ballot !== '-1');
    if (votes.length === 0) return true;
    const highest = Math.max(...votes.map(([ballot]) => Number(ballot)));
    return votes.some(([ballot, value]) => Number(ballot) === highest && value === v);
  });
}

export const chosen = (s) =>
  VALUES.filter((v) =>
    [0, 1, 2].some((b) => ACCEPTORS.filter((a) => s.messages.includes(`2b ${a} ${b} ${v}`)).length >= 2),
  );
