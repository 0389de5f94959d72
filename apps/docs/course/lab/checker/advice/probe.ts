/** A probe tests one clause of a numbered rule, in a situation that a script arranges. */
import { assume, LONG_MS, type NodeId, type Script, type Sent } from './script.ts';

export interface Probe {
  /** The rule's number on the page of its stage. */
  readonly rule: number;
  /** What the node does wrong, and why that matters. */
  readonly text: string;
  /** @param start - Returns new nodes, in the same state each time. */
  isBroken(start: () => Script): boolean;
}

/** Arranges a situation, and returns the messages that the observed node has yet to receive. */
export type Situation = (script: Script) => readonly Sent[];

/** Returns when the node next starts an election or a pre-vote if it receives nothing, or null if it never does. */
export function nextElectionMs(script: Script, id: NodeId): number | null {
  const { term } = script.status(id);
  const hasNewTerm = (): boolean => script.status(id).term > term;
  const sent = script.wait(id, LONG_MS, hasNewTerm);
  return hasNewTerm() ? script.now(id) : (sent[0]?.atMs ?? null);
}

/**
 * Returns whether the messages restart the node's election timer. The checker cannot tell which timer that is, and a node
 * may count ticks instead. So it delivers them just before the election that would start without them.
 */
export function restartsTimer(start: () => Script, id: NodeId, situation: Situation): boolean {
  const undisturbed = start();
  situation(undisturbed);
  const electionMs = nextElectionMs(undisturbed, id);
  assume(electionMs !== null);

  const script = start();
  const messages = situation(script);
  assume(messages.some(({ to }) => to === id));
  script.wait(id, electionMs - 1 - script.now(id));
  script.deliver(messages, id);
  return (nextElectionMs(script, id) ?? Number.POSITIVE_INFINITY) > electionMs;
}
