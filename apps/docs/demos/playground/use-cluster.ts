/** Runs a cluster in the sandbox, and paces its steps so that the reader can follow the messages. */
import { computed, onBeforeUnmount, ref, shallowRef, watch } from 'vue';
import type { Failure } from '../../runner/messages.ts';
import { Sandbox } from '../../runner/sandbox.ts';
import type { Action, Message, ProtocolName, Request, View } from './model.ts';

/** Real time for a step with messages, and for one with at most routine messages. */
const STEP_MS = { busy: 600, quiet: 120 };
/** A step that takes this long may be in an endless loop. */
const STUCK_MS = 4_000;
const MAX_HISTORY = 200;

export function useCluster() {
  const view = shallowRef<View | null>(null);
  const failure = shallowRef<Failure | null>(null);
  /** The latest messages, newest first. */
  const history = shallowRef<readonly (Message & { readonly timeMs: number })[]>([]);
  const isRunning = ref(false);
  const isStuck = ref(false);
  const isPaused = ref(false);
  const speed = ref(1);
  const stepMs = computed(
    () => STEP_MS[view.value?.messages.some(({ isRoutine }) => !isRoutine) ? 'busy' : 'quiet'] / speed.value,
  );
  let sandbox: Sandbox<Request, View> | undefined;
  let actions: Action[] = [];
  let isAwaitingView = false;
  let timer: ReturnType<typeof setTimeout> | undefined;

  function request(sent: Request): void {
    clearTimeout(timer);
    timer = setTimeout(() => (isStuck.value = true), STUCK_MS);
    isAwaitingView = true;
    sandbox!.send(sent);
  }

  function step(): void {
    if (view.value === null || isAwaitingView) return;
    if (actions.length > 0 || !(view.value.isIdle || isPaused.value))
      request({ type: 'step', actions: actions.splice(0) });
  }

  function onEvent(event: View | Failure): void {
    if (event.type === 'failure') {
      stop();
      failure.value = event;
      return;
    }
    if (!isAwaitingView) return;
    const sent = event.messages
      .filter(({ isRoutine }) => !isRoutine)
      .map((each) => ({ ...each, timeMs: event.timeMs }));
    history.value = [...sent, ...history.value].slice(0, MAX_HISTORY);
    view.value = event;
    isAwaitingView = false;
    isStuck.value = false;
    clearTimeout(timer);
    timer = setTimeout(step, actions.length > 0 ? 0 : stepMs.value);
  }

  function stop(): void {
    sandbox?.close();
    clearTimeout(timer);
    actions = [];
    view.value = null;
    failure.value = null;
    history.value = [];
    for (const flag of [isRunning, isStuck, isPaused]) flag.value = false;
  }

  function start(code: string, protocol: ProtocolName): void {
    stop();
    isRunning.value = true;
    sandbox = new Sandbox('playground', code, onEvent);
    request({ type: 'start', code, protocol });
  }

  function act(action: Action): void {
    actions.push(action);
    step();
  }

  watch(isPaused, step);
  onBeforeUnmount(stop);
  return { view, failure, history, isRunning, isStuck, isPaused, speed, stepMs, start, stop, act };
}
