/** The course's side of the sandbox. It checks one solution. */
import type { Main } from '../../runner/messages.ts';
import { captureConsole } from '../../runner/worker/console.ts';
import { evaluate, reportFailures } from '../../runner/worker/evaluate.ts';
import type { CheckEvent, CheckRequest } from '../model.ts';
import { runCheck } from './run-check.ts';
import { Solution } from './solution.ts';

const HEARTBEAT_MS = 200;
/** Maximum number of `console.log` calls that are shown per function. A check can call one thousands of times. */
const MAX_PRINTED = 50;
const MAX_PRINTED_LENGTH = 1_000;

export const main: Main<CheckRequest, CheckEvent> = ({ send, load }) => {
  let running = 'your code';
  const printedBy = new Map<string, number>();
  captureConsole((text) => {
    const printed = (printedBy.get(running) ?? 0) + 1;
    printedBy.set(running, printed);
    if (printed === MAX_PRINTED + 1) send({ type: 'output', text: `Later output of ${running} is not shown.` });
    if (printed <= MAX_PRINTED) send({ type: 'output', text: text.slice(0, MAX_PRINTED_LENGTH) });
  });
  reportFailures(send);

  // Heartbeats let the page distinguish a slow device from an endless loop.
  let nextHeartbeatMs = 0;
  function heartbeat(): void {
    if (performance.now() < nextHeartbeatMs) return;
    nextHeartbeatMs = performance.now() + HEARTBEAT_MS;
    send({ type: 'heartbeat' });
  }

  function onCall(name: string): void {
    running = name;
    heartbeat();
  }

  return ({ exercise, code }) => {
    heartbeat();
    void evaluate(code, load).then((exports) => send(runCheck(exercise, new Solution(exports, onCall), send)));
  };
};
