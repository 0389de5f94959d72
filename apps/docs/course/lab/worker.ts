/** The lab's side of the sandbox. It checks one stage. */
import type { Main } from '../../runner/messages.ts';
import { reportFailures } from '../../runner/worker/evaluate.ts';
import { checkStage } from './checker/check.ts';
import type { CheckEvent, CheckRequest } from './model.ts';

export const main: Main<CheckRequest, CheckEvent> = ({ send }) => {
  reportFailures(send);
  return (request) => {
    send({ type: 'progress', phase: 'searching', share: 0 });
    send(checkStage(request, { onProgress: send }));
  };
};
