/** Runs an exercise's check in the sandbox, and stops code that does not return. */
import { onBeforeUnmount, ref, shallowRef } from 'vue';
import { Sandbox } from '../../runner/sandbox.ts';
import type { CheckEvent, CheckRequest, Verdict } from '../model.ts';

/** Maximum time between two heartbeats, and so for one call of the reader's code. */
const TIMEOUT_MS = 5_000;
/** Protects the page from code that bypasses the sandbox's own limit on output. */
const MAX_OUTPUT_LINES = 500;

export function useCheck(exercise: string) {
  const isRunning = ref(false);
  /** The coverage of each part that has passed, by title. */
  const passed = ref(new Map<string, string>());
  const currentPart = ref('');
  const output = ref<string[]>([]);
  const verdict = shallowRef<Verdict | null>(null);
  let sandbox: Sandbox<CheckRequest, CheckEvent> | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;

  function finish(result: Verdict | null): void {
    sandbox?.close();
    clearTimeout(timer);
    isRunning.value = false;
    verdict.value = result;
  }

  function onTimeout(): void {
    const text = `Your code did not return within ${TIMEOUT_MS / 1_000} seconds, so it was stopped. Look for an endless loop.`;
    finish({ type: 'failure', text, line: null });
  }

  function onEvent(event: CheckEvent): void {
    switch (event.type) {
      case 'heartbeat':
        clearTimeout(timer);
        timer = setTimeout(onTimeout, TIMEOUT_MS);
        break;
      case 'output':
        if (output.value.length < MAX_OUTPUT_LINES) output.value.push(event.text);
        break;
      case 'part-started':
        currentPart.value = event.title;
        break;
      case 'part-passed':
        passed.value.set(event.title, event.coverage);
        break;
      default:
        finish(event);
    }
  }

  function clear(): void {
    finish(null);
    passed.value.clear();
    currentPart.value = '';
    output.value = [];
  }

  function start(code: string): void {
    clear();
    isRunning.value = true;
    sandbox = new Sandbox('course', code, onEvent);
    sandbox.send({ exercise, code });
  }

  onBeforeUnmount(clear);
  return { isRunning, passed, currentPart, output, verdict, start, clear };
}
