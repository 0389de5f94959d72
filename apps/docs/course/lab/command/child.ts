/** Checks one stage in a separate process, which the command can end if the code hangs. */
import { checkStage } from '../checker/check.ts';
import type { CheckEvent, CheckRequest } from '../model.ts';

const send = (event: CheckEvent): void => void process.send!(event);

// The reader's line may be many frames below the one that throws.
Error.stackTraceLimit = 100;

process.once('message', (request: CheckRequest) => {
  send({ type: 'progress', phase: 'searching', share: 0 });
  send(checkStage(request, { onProgress: send }));
});
