/** Probes for the rules of `persistence.md`. */
import type { Probe, Situation } from './probe.ts';
import { replicate } from './replication.ts';
import { NODES } from './script.ts';

const candidacy: Situation = (script) => script.campaign('n1');

/** The refusal changes the term of n2, and neither its vote nor its log. */
const refusalInNewTerm: Situation = (script) => {
  replicate(script, ['n1', 'n2']);
  return script.deliver(script.campaign('n3'), 'n2');
};

export const PERSISTENCE_PROBES: readonly Probe[] = [
  {
    rule: 2,
    text: 'A node sends a message in a new term before it has saved that term. After a crash, it is back in a term that it has declared over.',
    isBroken: (start) =>
      [candidacy, refusalInNewTerm].some((situation) => {
        const script = start();
        const [message] = situation(script);
        if (message === undefined) return false;

        const { term } = script.status(message.from);
        script.restart(message.from, message.saved);
        return script.status(message.from).term < term;
      }),
  },
  {
    rule: 4,
    text: 'A node does not restart as a follower with a commit index of 0. Only the term, the vote and the log need to be saved.',
    isBroken(start) {
      const script = start();
      replicate(script, NODES);
      script.campaign('n3');
      return NODES.some((id) => {
        script.restart(id);
        return script.status(id).role !== 'follower' || script.applied(id) > 0;
      });
    },
  },
];
