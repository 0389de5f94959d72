/** Probes for the rules of `election.md`. */
import { nextElectionMs, type Probe, restartsTimer, type Situation } from './probe.ts';
import { assume, LONG_MS, type Script, type Sent } from './script.ts';

/** Enough elections that random timeouts are practically never all equal. */
const ELECTIONS = 20;

/** Makes n2 a candidate of term 2, and returns its requests. */
function campaignTwice(script: Script): Sent[] {
  script.campaign('n2');
  return script.campaign('n2');
}

/** Returns the messages of n1, which `enterTerm1` makes a candidate or the leader, when n2 is in term 2. */
const outdated =
  (enterTerm1: Situation): Situation =>
  (script) => {
    const messages = enterTerm1(script);
    campaignTwice(script);
    assume(script.status('n1').term === 1);
    return messages;
  };

const outdatedCandidate = outdated((script) => script.campaign('n1'));
const outdatedLeader = outdated((script) => [...script.elect('n1', 'n3'), ...script.nextBroadcast('n1')]);

/** Returns n2's refusals of the outdated messages. */
function refusals(script: Script, situation: Situation): Sent[] {
  const requests = situation(script);
  assume(requests.some(({ to }) => to === 'n2'));
  return script.deliver(requests, 'n2');
}

/** Lets the leader n1 learn of term 2 from a refusal. */
function depose(script: Script): void {
  script.deliver(refusals(script, outdatedLeader), 'n1');
  assume(script.status('n1').role === 'follower');
}

/** Lets n3 learn of term 2 without voting in it. Returns the requests of n1 for term 1, and of n2 for term 2. */
function freeVoter(script: Script): { old: Sent[]; current: Sent[] } {
  const old = script.campaign('n1');
  const own = script.campaign('n3');
  const current = campaignTwice(script);
  script.deliver(script.deliver(own, 'n2'), 'n3');
  assume(script.status('n3').term === 2 && old.length > 0);
  return { old, current };
}

/** Makes n2 a candidate of the term that n1 wins, and returns n1's heartbeats. */
const losingCandidate: Situation = (script) => {
  script.campaign('n2');
  const heartbeats = [...script.elect('n1', 'n3'), ...script.nextBroadcast('n1')];
  assume(script.status('n1').term === script.status('n2').term);
  return heartbeats;
};

const reachesBothPeers = (messages: readonly Sent[]): boolean => new Set(messages.map(({ to }) => to)).size === 2;

export const ELECTION_PROBES: readonly Probe[] = [
  {
    rule: 1,
    text: 'A node does not adopt the higher term of a refusal, so it goes on in a term that is over.',
    isBroken: (start) =>
      [outdatedCandidate, outdatedLeader].some((situation) => {
        const script = start();
        const replies = refusals(script, situation);
        script.deliver(replies, 'n1');
        const { term, role } = script.status('n1');
        return replies.length > 0 && (term < 2 || role !== 'follower');
      }),
  },
  {
    rule: 1,
    text: 'A former leader has no election timer running, so it never replaces a leader that fails to appear.',
    isBroken(start) {
      const script = start();
      depose(script);
      return nextElectionMs(script, 'n1') === null;
    },
  },
  {
    rule: 1,
    text: 'A higher term restarts the election timer of a node that was not the leader. A candidate that cannot win can then delay all others.',
    isBroken: (start) => restartsTimer(start, 'n1', (script) => refusals(script, outdatedCandidate)),
  },
  {
    rule: 2,
    text: 'A request of a lower term gets no refusal, so its sender does not learn that its term is over.',
    isBroken: (start) => [outdatedCandidate, outdatedLeader].some((each) => refusals(start(), each).length === 0),
  },
  {
    rule: 2,
    text: 'A RequestVote of a lower term uses up the node’s vote, so a candidate of the current term cannot get it.',
    isBroken(start) {
      function wins(hasOldRequest: boolean): boolean {
        const script = start();
        const { old, current } = freeVoter(script);
        if (hasOldRequest) script.deliver(old, 'n3');
        script.deliver(script.deliver(current, 'n3'), 'n2');
        return script.status('n2').role === 'leader';
      }
      return wins(false) && !wins(true);
    },
  },
  {
    rule: 2,
    text: 'A RequestVote of a lower term restarts the election timer, so an outdated candidate delays the next election.',
    isBroken: (start) => restartsTimer(start, 'n3', (script) => freeVoter(script).old),
  },
  {
    rule: 2,
    text: 'An AppendEntries of a lower term restarts the election timer, which rule 8 allows only in the node’s own term. A deposed leader then delays the next election.',
    isBroken: (start) =>
      restartsTimer(start, 'n2', outdatedLeader) ||
      restartsTimer(start, 'n3', (script) => {
        const heartbeats = outdatedLeader(script);
        script.deliver(script.campaign('n2'), 'n3');
        assume(script.status('n3').term > 1);
        return heartbeats;
      }),
  },
  {
    rule: 3,
    text: 'A node uses the same election timeout each time. Two nodes that have drawn similar ones then split the vote again and again.',
    isBroken(start) {
      const script = start();
      const times = Array.from({ length: ELECTIONS }, () => nextElectionMs(script, 'n1') ?? 0);
      assume(script.status('n1').term === ELECTIONS);
      return new Set(times.slice(1).map((time, i) => time - times[i]!)).size === 1;
    },
  },
  {
    rule: 4,
    text: 'A candidate does not ask all peers for their votes, so it can lose although a majority would elect it.',
    isBroken(start) {
      const script = start();
      return !reachesBothPeers([...script.campaign('n1'), ...script.wait('n1', 1)]);
    },
  },
  {
    rule: 5,
    text: 'Granting a vote does not restart the election timer, so a voter may depose the leader that it has just elected.',
    isBroken: (start) => !restartsTimer(start, 'n2', (script) => script.campaign('n1')),
  },
  {
    rule: 5,
    text: 'Refusing a vote restarts the election timer. A candidate that cannot win can then delay all others.',
    isBroken: (start) =>
      restartsTimer(start, 'n3', (script) => {
        const [first, second] = [script.campaign('n1'), script.campaign('n2')];
        assume(script.status('n1').term === script.status('n2').term);
        script.deliver(first, 'n3');
        return second;
      }),
  },
  {
    rule: 5,
    text: 'A node refuses a repeated request of the candidate that has its vote. If the first reply was lost, so is the vote.',
    isBroken(start) {
      start().elect('n1', 'n2');
      const script = start();
      const requests = script.campaign('n1');
      script.deliver(requests, 'n2');
      script.deliver(script.deliver(requests, 'n2'), 'n1');
      return script.status('n1').role !== 'leader';
    },
  },
  {
    rule: 7,
    text: 'A new leader does not send heartbeats to all peers at once, so a peer may start another election first.',
    isBroken: (start) => !reachesBothPeers(start().elect('n1', 'n2')),
  },
  {
    rule: 7,
    text: 'A former leader still sends heartbeats, which can keep the others from electing a real one.',
    isBroken(start) {
      const leading = start();
      outdatedLeader(leading);
      const beatsMs = [leading.nextBroadcast('n1'), leading.nextBroadcast('n1')].map((sent) => sent[0]?.atMs);

      // A pre-vote may coincide with one heartbeat, but not with two in a row.
      const script = start();
      depose(script);
      const sent = script.wait('n1', LONG_MS);
      return beatsMs.every((beatMs) => sent.some(({ atMs }) => atMs === beatMs));
    },
  },
  {
    rule: 8,
    text: 'A candidate stays a candidate after an AppendEntries of its own term, although that term already has a leader.',
    isBroken(start) {
      const script = start();
      script.deliver(losingCandidate(script), 'n2');
      return script.status('n2').role !== 'follower';
    },
  },
  {
    rule: 8,
    text: 'An AppendEntries of its own term does not restart a candidate’s election timer, so it may depose the new leader.',
    isBroken: (start) =>
      !restartsTimer(start, 'n2', (script) =>
        losingCandidate(script)
          .filter(({ to }) => to === 'n2')
          .slice(0, 1),
      ),
  },
];
