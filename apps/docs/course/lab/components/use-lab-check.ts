/** Checks a stage in the sandbox, and stops code that does not return. */
import { onBeforeUnmount, shallowRef } from 'vue';
import { Sandbox } from '../../../runner/sandbox.ts';
import { type CheckEvent, type CheckRequest, type Progress, TIMED_OUT, TIMEOUT_MS, type Verdict } from '../model.ts';

export function useLabCheck() {
  /** Null unless a check is running. */
  const progress = shallowRef<Progress | null>(null);
  const verdict = shallowRef<Verdict | null>(null);
  let sandbox: Sandbox<CheckRequest, CheckEvent> | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;

  function finish(result: Verdict | null): void {
    sandbox?.close();
    clearTimeout(timer);
    progress.value = null;
    verdict.value = result;
  }

  function onEvent(event: CheckEvent): void {
    if (event.type !== 'progress') return finish(event);
    progress.value = event;
    clearTimeout(timer);
    timer = setTimeout(() => finish(TIMED_OUT), TIMEOUT_MS);
  }

  function start(request: CheckRequest): void {
    finish(null);
    progress.value = { type: 'progress', phase: 'searching', share: 0 };
    // The reader's code imports no packages.
    sandbox = new Sandbox('lab', '', onEvent);
    sandbox.send(request);
  }

  const clear = (): void => finish(null);
  onBeforeUnmount(clear);
  return { progress, verdict, start, clear };
}
