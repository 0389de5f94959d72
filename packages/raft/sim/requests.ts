/** A monitor of followers' ReadIndex requests and the leader's responses (thesis §6.4). */
import type { Monitor, Report } from '@dsys/sim';
import type { RaftState, RaftTypes, ReadIndex } from '../src/index.ts';
import { memberOf } from '../src/membership/quorum.ts';
import { stateOf } from './variants.ts';

type Stepped = Extract<Parameters<Monitor<RaftTypes>['observe']>[1], { readonly type: 'stepped' }>;

/**
 * Request numbers restart with each boot and incarnation, so a response is valid only for the boot that sent the
 * request (R8, R43).
 */
export const questionsAreTheirOwn: Monitor<RaftTypes, null> = {
  name: 'a response belongs to the boot that sent the request',
  init: null,
  observe(_none, event, report) {
    if (event.type !== 'stepped' || event.input?.type !== 'receive') return null;
    const { from, message } = event.input;
    const s = stateOf(event.core);
    if (message.type === 'readIndex') checkReceived(s, from, message, event.outputs, report);
    if (message.type !== 'readIndexResult') return null;
    const isOwn = message.asker === s.identity.incarnation && message.boot === s.boot;
    if (!isOwn && event.outputs.some((output) => output.type === 'answer' && output.answer.outcome === 'readable'))
      report.broken(`${event.node} reads with a response for incarnation ${message.asker}, boot ${message.boot}.`);
    return null;
  },
};

/** Checks that a leader either responds to a request or keeps it for the next round. */
function checkReceived(
  { id, role, term, configuration, reads }: Readonly<RaftState>,
  from: string,
  message: ReadIndex,
  outputs: Stepped['outputs'],
  report: Report,
): void {
  const member = memberOf(configuration, from);
  if (role !== 'leader' || message.term !== term || member?.incarnation !== message.incarnation) return;
  const { incarnation, boot, number } = message;
  const isKept = reads.some(
    ({ asked }) =>
      asked?.from === from && asked.incarnation === incarnation && asked.boot === boot && asked.number === number,
  );
  const isAnswered = outputs.some(
    (output) =>
      output.type === 'send' &&
      output.message.type === 'readIndexResult' &&
      output.to === from &&
      output.message.asker === incarnation &&
      output.message.boot === boot &&
      output.message.number === number,
  );
  if (!isKept && !isAnswered) report.broken(`${id} ignores request ${number} from ${from}.`);
}
