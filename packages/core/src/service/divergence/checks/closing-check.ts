/**
 * The state check in `close()`. It needs reports from a majority of the voters, so it ends early if too many of them are
 * down or closing too. Otherwise, the last members of a cluster that shuts down would wait for the whole timeout.
 */
import type { Peer } from '../../../protocol/output.ts';
import { closingStep } from '../../closing-step.ts';
import { ask, QUERY_TIMEOUT_MS, type Sender } from '../../cluster/peer-queries.ts';
import { pause } from '../../deadline.ts';
import type { Replica } from '../../member/replica.ts';
import { checkState } from './requested-check.ts';
import { CLOSING_CHECK_MS } from './state-check.ts';

const PING_INTERVAL_MS = 20;

/** It never rejects. The member's signal, which aborts next, ends the requests that remain. */
export function checkBeforeClose(replica: Replica): Promise<void> {
  return closingStep(replica.clock, CLOSING_CHECK_MS, (deadline) =>
    Promise.race([checkState(replica, deadline), untilNoMajority(replica)]),
  ).catch(() => undefined);
}

function untilNoMajority({ id, node, sender }: Replica): Promise<void> {
  const voters = node.status().members?.voters ?? [];
  let serving = voters.length;

  return new Promise((resolve) => {
    for (const peer of voters.filter((voter) => voter.id !== id)) {
      void untilNotServing(peer, sender).then(() => {
        serving--;
        if (2 * serving <= voters.length) resolve();
      });
    }
  });
}

/** A member refuses a ping once it has begun to close. */
async function untilNotServing(peer: Peer, sender: Sender): Promise<void> {
  while (!sender.signal.aborted) {
    const answer = await ask(sender, peer, { type: 'ping' }, QUERY_TIMEOUT_MS);
    const isElecting = answer.type === 'refused' && answer.reason === 'not-leader';
    if (answer.type !== 'result' && !isElecting) return;
    await pause(sender.clock, PING_INTERVAL_MS, sender.signal);
  }
}
