/** Detects equivocation as votes arrive. It only informs the operator: safety does not depend on it. */
import type { PbftState } from '../state.ts';
import type { Outputs } from '../types.ts';
import { contradict, type EquivocationProof, type Statement } from './evidence.ts';

/** Reports equivocation, once per replica, if two of its votes conflict. */
export function reportEquivocation(s: PbftState, first: Statement, second: Statement, out: Outputs): void {
  const { replica } = first;
  if (s.equivocators.includes(replica) || !contradict(first, second)) return;
  s.equivocators = [...s.equivocators, replica];
  const accusation: EquivocationProof = { replica: s.cluster.ids[replica]!, statements: [first, second] };
  out.push({ type: 'event', event: { type: 'liar', accusation } });
}
