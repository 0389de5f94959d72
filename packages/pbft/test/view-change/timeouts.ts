/** Scenario steps that involve the view change timer. */
import { type PbftMessage, UNSIGNED } from '../../src/index.ts';
import type { Harness } from '../harness.ts';

/** Delivers one replica's suspicion of a view. */
export function hearSuspicion(harness: Harness, from: string, to: string, view = 0): void {
  const suspicions = [{ view, replica: harness.cluster.ids.indexOf(from), signature: UNSIGNED }];
  harness.inject({ from, to, message: { type: 'suspect', suspicions } });
}

/** Makes each of these replicas leave its view, by delivering the suspicions of f + 1 others to it. */
export function leaveView(harness: Harness, ids: readonly string[]): void {
  const { cluster } = harness;
  for (const to of ids) {
    const { view } = harness.state(to);
    const others = cluster.ids.filter((id) => id !== to);
    for (const from of others.slice(0, cluster.f + 1)) hearSuspicion(harness, from, to, view);
  }
}

/** Whether the network loses a message. */
export type Loss = (envelope: { readonly from: string; readonly to: string; readonly message: PbftMessage }) => boolean;

/** Delivers messages and completes writes until none are left, except for the messages that are lost. */
export function settleWith(harness: Harness, isLost: Loss): void {
  do {
    for (const envelope of harness.waiting({})) {
      harness.mail.splice(harness.mail.indexOf(envelope), 1);
      if (!isLost(envelope)) harness.inject(envelope);
    }
    for (const id of harness.cluster.ids) harness.flush(id);
  } while (harness.mail.length > 0);
}

/** Advances the clock by `ms` in steps of 100 ms. Messages and writes take no time. */
export function runFor(harness: Harness, ms: number, isLost: Loss = () => false): void {
  settleWith(harness, isLost);
  for (const end = harness.now + ms; harness.now < end;) {
    harness.now += 100;
    for (const id of harness.cluster.ids) harness.step(id, { type: 'timeout' });
    settleWith(harness, isLost);
  }
}

/** Cuts all links of these replicas. */
export const isolating =
  (...ids: readonly string[]): Loss =>
  ({ from, to }) =>
    ids.includes(from) || ids.includes(to);

/** Returns each replica's view, with a question mark during a view change. */
export const viewsOf = (harness: Harness, ids: readonly string[] = harness.cluster.ids): string =>
  ids.map((id) => `${harness.state(id).view}${harness.state(id).isActive ? '' : '?'}`).join(' ');
