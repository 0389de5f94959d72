/** Replays a failing run, and records it as plain data, because the page must never run the reader's code. */
import type { Output } from '@dsys/core';
import { type Frame, type SimAction, World } from '@dsys/sim';
import type { Message, NodeState, Step } from '../model.ts';
import { ConflictFinder, conflictText } from './conflict.ts';
import { bodyOf, labelOf, shortened, stateOf } from './display.ts';
import { foldRepetitions } from './folding.ts';
import { effectsText, receiveText, requestText } from './narration.ts';
import { type Command, type LabTypes, nameOf } from './protocol.ts';
import { show } from './scope.ts';
import type { FailingRun } from './shrink.ts';
import { coreOf, FORMATS, type Subject, systemOf, watcherOf } from './system.ts';

/** A liveness failure records this many events after its faults, or after the request that is stuck. */
const RECOVERY_STEPS = 40;
const MAX_STEPS = 200;
/** Maximum length of all steps as JSON, which is below the sandbox's limit for a message. */
const MAX_RECORDING_LENGTH = 800_000;
/** Limits for one step. */
const MAX_TEXT_LENGTH = 600;
const MAX_MESSAGES = 12;
const MAX_OUTPUT_LINES = 20;

export interface Recording {
  readonly steps: readonly Step[];
  /** The line of the code at which the run failed, if there is one. */
  readonly line: number | null;
  /** A sentence on the earlier event that the last one contradicts, or ''. */
  readonly conflict: string;
}

export function record(subject: Subject, run: FailingRun): Recording {
  const recorder = new Recorder(subject, run);
  const { actions, recoveryStart, requestStart } = run;
  const focus = recoveryStart === null ? null : (requestStart ?? recoveryStart);
  let maxSteps = Number.POSITIVE_INFINITY;
  let firstRecoveryStep: number | null = null;

  let i = 0;
  while (i < actions.length && recorder.steps.length < maxSteps) {
    if (i === recoveryStart) {
      recorder.note(recoveryText(run));
      firstRecoveryStep = recorder.steps.length;
    }
    if (focus !== null && i >= focus) maxSteps = Math.min(maxSteps, recorder.steps.length + RECOVERY_STEPS);

    // The saves that complete directly after an event belong to its step.
    const { at, action } = actions[i++]!;
    const node = recorder.nodeOf(action);
    const saves: SimAction[] = [];
    while (i !== recoveryStart && actions[i]?.action.id === `flushed ${node}`) saves.push(actions[i++]!.action);
    recorder.perform(at, action, saves, i === actions.length);
  }

  const { line, conflicts } = recorder;
  const steps = firstRecoveryStep === null ? recorder.steps : foldRepetitions(recorder.steps, firstRecoveryStep);
  const last = steps.at(-1)!;
  const rest = i < actions.length ? ' The run continues, but its later events are not shown.' : '';
  const shown = bounded(steps.with(-1, { ...last, text: last.text + rest }));
  const omitted = steps.length - shown.length;
  return {
    steps: shown,
    line,
    conflict: conflicts.earlier === null ? '' : conflictText(shown, conflicts.earlier - omitted),
  };
}

function recoveryText({ plan, recoveryStart }: FailingRun): string {
  const { isolated } = plan.recovery!;
  const start = recoveryStart === 0 ? 'This run has no faults' : 'The faults end here';
  return `${start}${isolated === null ? '' : `, except that ${isolated} stays cut off`}. `;
}

class Recorder {
  readonly steps: Step[] = [];
  readonly conflicts = new ConflictFinder();
  line: number | null = null;
  private readonly world: World<LabTypes, Command>;
  private readonly messages = new Map<string, Message>();
  /** The messages and requests that have arrived before. */
  private readonly seen = new Set<string>();
  /** The states after the latest action. */
  private states: readonly NodeState[];
  /** The contents of the next step. */
  private next = { note: '', outputs: [] as Output<LabTypes>[], sent: [] as Message[], output: [] as string[] };

  constructor(subject: Subject, { plan, isFused }: FailingRun) {
    const system = systemOf({ ...subject, print: (node, text) => this.print(node, text) }, plan);
    this.world = new World(system, { fused: isFused, recordHistory: false });
    this.world.watcher = watcherOf({
      sent: (frame) => this.addMessage(frame),
      stepped: (node, _input, outputs) => {
        this.next.outputs.push(...outputs);
        for (const output of outputs) {
          if (output.type === 'event') this.conflicts.observe(node.id, output.event, this.steps.length);
        }
        this.line ??= coreOf(node).violation?.line ?? null;
      },
    });

    this.world.boot();
    this.states = [...this.world.nodes.values()].map((node) => stateOf(coreOf(node)));
    const { log } = coreOf(this.world.nodes.get(plan.nodes[0]!)!);
    const warning = log === undefined || Array.isArray(log) ? '' : ' status().log is not an array, so it is not shown.';
    this.addStep({ type: 'start', node: null, received: null, text: `${plan.nodes.length} nodes start.${warning}` });
  }

  /** Puts a sentence before the text of the next step. */
  note(text: string): void {
    this.next.note = text;
  }

  nodeOf(action: SimAction): string {
    return 'node' in action ? action.node : this.messages.get((action as { frame: string }).frame)!.to;
  }

  perform(at: number, action: SimAction, saves: readonly SimAction[], isLast: boolean): void {
    const { world, next } = this;
    const id = this.nodeOf(action);
    const wasSaving = world.nodes.get(id)!.flush !== null;
    world.advance(at);
    for (const each of [action, ...saves]) world.perform(each);

    const node = world.nodes.get(id)!;
    const before = this.states.find((state) => state.id === id)!;
    const after: NodeState = node.isUp
      ? stateOf(coreOf(node))
      : { ...before, role: 'down', applied: 0, log: null, fields: [] };
    this.states = this.states.map((state) => (state === before ? after : state));

    // Omit the idle ticks of a periodic timer, and the completion of a save that nothing waits for.
    const effects = effectsText(before, after, next.outputs);
    const isIdle = effects === '' && (action.type === 'timeout' || action.type === 'flushed');
    if (isIdle && !isLast && (next.output.length === 0 || this.isRepeatedTick(id))) {
      next.output.length = 0;
      return;
    }

    const event = this.describe(action, id, wasSaving);
    const saving =
      node.flush === null ? '' : ' That save is still in progress, so the code after it has no effect yet.';
    const hasReadClock = node.isUp && action.type !== 'flushed' && coreOf(node).hasReadClock;
    const clock = hasReadClock ? ` Its clock shows ${node.nowMs(world.now)} ms.` : '';
    this.addStep({ ...event, node: id, text: event.text + effects + saving + clock });
  }

  private isRepeatedTick(node: string): boolean {
    const last = this.steps.findLast((step) => step.node === node);
    return last?.type === 'timeout' && last.sent.length === 0;
  }

  private describe(action: SimAction, node: string, wasSaving: boolean): Pick<Step, 'type' | 'text' | 'received'> {
    const plain = (type: Step['type'], text: string) => ({ type, text, received: null });
    switch (action.type) {
      case 'deliver':
      case 'repeat': {
        const received = this.messages.get(action.frame)!;
        return { type: 'receive', text: receiveText(received, this.isRepeated(action.frame)), received };
      }
      case 'ask': {
        const command = action.op as Command;
        return plain('request', requestText(node, command, this.isRepeated(nameOf(command))));
      }
      case 'timeout':
        return plain('timeout', `The timer ${show(coreOf(this.world.nodes.get(node)!).lastTimer)} of ${node} fires.`);
      case 'crash':
        return plain('crash', `${node} crashes${wasSaving ? ' within save, so that call has no effect' : ''}.`);
      case 'restart':
        return plain('restart', `${node} restarts.`);
      default:
        return plain('saved', `${node} completes its save.`);
    }
  }

  private isRepeated(key: string): boolean {
    const isRepeated = this.seen.has(key);
    this.seen.add(key);
    return isRepeated;
  }

  private addMessage({ id, from, to, bytes, number }: Frame): void {
    const json = FORMATS.decodeMessage(bytes);
    const message = { key: number, from, to, label: labelOf(json), body: bodyOf(json) };
    this.messages.set(id, message);
    if (this.next.sent.length < MAX_MESSAGES) this.next.sent.push(message);
  }

  private print(node: string, text: string): void {
    const { output } = this.next;
    if (output.length < MAX_OUTPUT_LINES) {
      output.push(`${node}: ${shortened(text, MAX_TEXT_LENGTH)}`);
    } else {
      output[MAX_OUTPUT_LINES] = 'Further output of this event is not shown.';
    }
  }

  private addStep(step: Pick<Step, 'type' | 'node' | 'text' | 'received'>): void {
    const { note, outputs, sent, output } = this.next;
    const save = outputs.findLast((each) => each.type === 'persist');
    const saved = save === undefined || step.node === null ? null : bodyOf(save.writes);
    this.steps.push({
      ...step,
      text: note + shortened(step.text, MAX_TEXT_LENGTH),
      sent,
      saved,
      output,
      nodes: this.states,
    });
    this.next = { note: '', outputs: [], sent: [], output: [] };
  }
}

/** Keeps the end of a run that is too long to show. */
function bounded(steps: readonly Step[]): readonly Step[] {
  let kept = steps.slice(-MAX_STEPS);
  while (JSON.stringify(kept).length > MAX_RECORDING_LENGTH) kept = kept.slice(Math.ceil(kept.length / 4));
  if (kept.length === steps.length) return steps;

  const text = `The first ${steps.length - kept.length} events are not shown.`;
  const start: Step = {
    type: 'start',
    node: null,
    text,
    received: null,
    sent: [],
    saved: null,
    output: [],
    nodes: kept[0]!.nodes,
  };
  return [start, ...kept.slice(1)];
}
