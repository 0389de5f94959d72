/**
 * Traces: the events of a run as plain data, for golden files, `--trace` and visualizations.
 *
 * Each event of a node has a vector clock (Fidge 1988, Mattern 1989). One event happened before another if and only if
 * its clock is lower in some component and higher in none. A message carries the clock of its send event.
 */

import { type OptionNames, outOfRange, resolveOptions, withoutUndefined } from '@dsys/codec';
import {
  type CommonInput,
  type CoreOf,
  type Input,
  isExchangeFrame,
  type Output,
  type ProtocolTypes,
} from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { checkHas, checkObject } from '../checked.ts';
import type { TimedAction } from '../simulation-result.ts';
import type { System } from '../system.ts';
import type { SimAction } from '../world/action.ts';
import { externalEventOf } from '../world/external-actions.ts';
import type { Frame } from '../world/network.ts';
import type { PendingOperation } from '../world/operations.ts';
import type { SimNode } from '../world/sim-node.ts';
import { World, type WorldOptions } from '../world/world.ts';
import { compared, type SkipMark, withMismatch } from './mismatch.ts';
import { atOnce, replaying } from './replay.ts';
import { parsedActions, type Replayable, type Run } from './run.ts';
import { type VectorClock, VectorClocks } from './vector-clocks.ts';

/** Formatters for a protocol's trace. Each should return a short string. */
export interface TraceFormatters<V extends ProtocolTypes> {
  /** Formats a message. The default is the protocol's `fingerprintMessage`. */
  message?(message: V['message']): string;
  /** Formats a node's state, which is shown whenever it changes. By default, no state is shown. */
  core?(core: CoreOf<V>): string;
  /** Formats the writes of a `persist` output. By default, only its ID is shown. */
  writes?(writes: V['writes']): string;
  /** Formats a protocol event. By default, its fields are shown as JSON. */
  event?(event: V['event']): string;
}

/** An event of a trace, as JSON. */
export interface TraceEvent {
  /** Virtual time, µs. */
  readonly at: number;
  readonly node: NodeId;
  /**
   * The kind of event: an input (`start`, `receive`, `timeout`, `ask`, `persisted`, …), an output (`send`, `persist`,
   * `apply`, `answer`, or the type of a protocol event), a fault (`crash`, `cut`, `lost`, …), `broken` for a final
   * violation, or `mismatch` where a replay differs from its recording.
   */
  readonly type: string;
  /** The other participants: the sender, the receivers, the other end of a link, or the client. */
  readonly peers: readonly string[];
  /** A short description. */
  readonly text: string;
  /** The node's formatted state if the event changed it, and otherwise null. */
  readonly state: string | null;
  /** The node's vector clock, or null for an injected fault. Omitted nodes are at 0. */
  readonly clock: VectorClock | null;
}

/**
 * Records the events of a {@link World} that you step manually.
 *
 * @example
 * ```ts
 * import type { ProtocolTypes } from '@dsys/core';
 * import { parseAction, type System, Tracer, transcript, World } from '@dsys/sim';
 *
 * declare const system: System<ProtocolTypes>;
 * const tracer = new Tracer(new World(system));
 * tracer.world.boot();
 * tracer.perform(parseAction('crash n1 0'));
 * console.log(transcript(tracer.events));
 * ```
 */
export class Tracer<V extends ProtocolTypes, Op = unknown> {
  readonly world: World<V, Op>;
  /** The events recorded so far. */
  readonly events: TraceEvent[] = [];
  private readonly show: TraceFormatters<V>;
  private readonly clocks: VectorClocks;
  private readonly shownStates = new Map<NodeId, string>();
  /** Send outputs of the current step whose frames have not been reported yet. */
  private announced: { readonly node: NodeId; readonly left: Set<NodeId>; readonly clock: Record<NodeId, number> }[] =
    [];
  /** The action that is being performed. */
  private action: SimAction | null = null;
  private isBroken = false;

  /** Starts recording. Throws `RangeError` if `world` already has a watcher. */
  constructor(world: World<V, Op>, show: TraceFormatters<V> = {}) {
    if (world.watcher !== null) throw outOfRange('world', 'a World without a watcher', 'watched');
    this.world = world;
    this.show = show;
    this.clocks = new VectorClocks(world.nodes.keys());
    world.watcher = this;
  }

  /** Performs the action and records its events. Throws `RangeError` if it is not enabled. */
  perform(action: SimAction): void {
    if (!this.tryPerform(action)) throw outOfRange('action', 'currently enabled', action.id);
  }

  /** Like `perform`, but returns false if the action is not enabled. */
  tryPerform(action: SimAction): boolean {
    const { world } = this;
    const frame = 'frame' in action ? world.network.get(action.frame) : undefined;
    const at = this.events.length;
    this.action = action;

    const happened = world.tryPerform(action);
    this.action = null;
    if (happened) {
      if (action.type === 'crash') this.shownStates.delete(action.node);
      const outside = externalEventOf(action, world.now, frame, (one) => this.read(one));
      // Insert the action before its effects.
      if (outside !== null) this.events.splice(at, 0, outside);
    }

    this.checkForViolation();
    return happened;
  }

  // ---- Watcher callbacks ----

  /** As `Watcher.stepped`. */
  stepped(node: SimNode<V>, input: Input<V> | null, outputs: readonly Output<V>[]): void {
    const core = node.executor!.core;
    this.announced = [];
    if (input?.type === 'receive' && this.action !== null && 'frame' in this.action) {
      this.clocks.received(this.action.frame, node.id);
    }
    this.note(node.id, this.given(input), this.stateOf(node.id, core));
    for (const output of outputs) this.done(node.id, output);
  }

  /** As `Watcher.sent`. */
  sent({ id, from, to }: Frame): void {
    const sending = this.announced.find(({ node, left }) => node === from && left.has(to));
    sending?.left.delete(to);
    this.clocks.sent(id, from, sending?.clock);
  }

  /** As `Watcher.answered`. */
  answered({ node, client, op }: PendingOperation, type: 'ok' | 'fail' | 'info', value?: unknown): void {
    const text = `${type}${value === undefined || value === null ? '' : ` ${JSON.stringify(value)}`}`;
    this.note(node, { type: 'answer', peers: [`c${client}`], text: `${this.described(op as Op)} ${text}` });
  }

  // No events are needed here, because the `persist`, `apply` and snapshot outputs are already recorded.

  /** As `Watcher.flushing`. */
  readonly flushing = (): void => undefined;
  /** As `Watcher.applying`. */
  readonly applying = (): void => undefined;
  /** As `Watcher.owing`. */
  readonly owing = (): void => undefined;

  // ---- Formatting ----

  private given(input: Input<V> | null): EventText {
    if (input === null) return { type: 'start' };

    if (this.action?.type === 'ask' && !STEPS_OF_EXECUTOR.has(input.type)) {
      const { client, op } = this.action;
      return { type: 'ask', peers: [`c${client}`], text: this.described(op as Op) };
    }

    const common = input as CommonInput<V['message']>;
    switch (common.type) {
      case 'receive':
        return { type: 'receive', peers: [common.from], text: this.describeMessage(common.message) };
      case 'persisted':
      case 'refused':
        return { type: common.type, text: `#${common.id}` };
      case 'applied':
        return { type: common.type, text: `up to ${common.index}` };
      case 'snapshotted':
      case 'snapshotRead':
      case 'snapshotWritten':
        return { type: common.type, text: common.name };
      default:
        return { type: input.type };
    }
  }

  private done(node: NodeId, output: Output<V>): void {
    switch (output.type) {
      case 'send': {
        const peers = typeof output.to === 'string' ? [output.to] : output.to;
        const clock = this.note(node, { type: 'send', peers, text: this.describeMessage(output.message) });
        this.announced.push({ node, left: new Set(peers), clock });
        break;
      }
      case 'persist': {
        const text = this.show.writes?.(output.writes) ?? '';
        this.note(node, { type: 'persist', text: `#${output.id}${text === '' ? '' : ` ${text}`}` });
        break;
      }
      case 'apply':
        this.note(node, { type: 'apply', text: `${output.entries.length} up to ${output.index}` });
        break;
      case 'event': {
        const { type, ...fields } = output.event as { readonly type: string };
        const text =
          this.show.event?.(output.event) ?? (Object.keys(fields).length === 0 ? '' : JSON.stringify(fields));
        this.note(node, { type, text });
        break;
      }
      case 'answer': // Recorded by `answered`.
      case 'peers': // It affects only which frames are delivered.
        break;
      default:
        this.note(node, { type: output.type, text: output.name });
        break;
    }
  }

  private note(node: NodeId, { type, peers = [], text = '' }: EventText, state: string | null = null): VectorClock {
    const clock = this.clocks.tick(node);
    this.events.push({ at: this.world.now, node, type, peers, text, state, clock });
    return clock;
  }

  private stateOf(node: NodeId, core: CoreOf<V>): string | null {
    const state = this.show.core?.(core) ?? null;
    if (state === null || this.shownStates.get(node) === state) return null;
    this.shownStates.set(node, state);
    return state;
  }

  private read(frame: Frame): string {
    const message = this.world.read(frame);
    if (message !== null) return this.describeMessage(message.said);

    const hasExchange = [...this.world.nodes.values()].some(({ executor }) => executor?.core.membershipView?.());
    return hasExchange && isExchangeFrame(frame.bytes) ? 'peer exchange' : `unreadable: ${frame.bytes.length} bytes`;
  }

  private describeMessage(message: V['message']): string {
    return this.show.message?.(message) ?? this.world.system.protocol.fingerprintMessage(message);
  }

  private described(op: Op): string {
    const { f, key, value } = this.world.system.workload!.describe(op);
    return [f, key, value === undefined ? undefined : JSON.stringify(value)]
      .filter((word) => word !== undefined)
      .join(' ');
  }

  private checkForViolation(): void {
    const violation = this.world.violation();
    if (violation === null || this.isBroken) return;
    this.isBroken = true;
    const node = this.events.at(-1)?.node ?? this.world.system.nodes[0]!;
    const text = `${violation.invariant}: ${violation.detail.split('\n', 1)[0]}`;
    this.events.push({ at: this.world.now, node, type: 'broken', peers: [], text, state: null, clock: null });
  }
}

interface EventText {
  readonly type: string;
  readonly peers?: readonly string[];
  readonly text?: string;
}

/** Inputs from the disk and the state machine, which can also occur during an `ask` action. */
const STEPS_OF_EXECUTOR: ReadonlySet<string> = /* @__PURE__ */ new Set(['persisted', 'refused', 'applied']);

/** A run has its own `fused`. */
const WORLD_OPTION_NAMES: OptionNames<Omit<WorldOptions, 'fused'>> = {
  network: true,
  budget: true,
  recordHistory: true,
  seed: true,
};

/** A run that was saved, or a `SimulationResult` that was recorded. */
export type Traceable = Omit<Replayable, 'actions'> & {
  readonly actions: Run['actions'] | readonly TimedAction[];
};

/**
 * Replays a saved run or a recorded {@link SimulationResult} and returns its events. Actions that are not enabled are
 * skipped.
 *
 * If the replay is not the recorded run, the trace has one event of type `mismatch`, whose text is the `detail` of
 * {@link ReplayMismatch}. It takes the place of the first action that no longer applies. If all apply, it is at the end.
 *
 * @throws RangeError if an action is malformed.
 * @example
 * ```ts
 * import type { ProtocolTypes } from '@dsys/core';
 * import { type Run, type System, traceOf } from '@dsys/sim';
 *
 * declare const system: System<ProtocolTypes>;
 * declare const run: Run;
 * const crashes = traceOf(system, run).filter(({ type }) => type === 'crash');
 * ```
 */
export function traceOf<V extends ProtocolTypes, Op>(
  system: System<V, Op>,
  run: Traceable,
  show: TraceFormatters<V> = {},
  worldOptions: Omit<WorldOptions<Op>, 'fused'> = {},
): TraceEvent[] {
  checkHas('run', run, 'actions');
  checkObject('show', show);
  checkObject('worldOptions', worldOptions);
  resolveOptions('traceOf', worldOptions, WORLD_OPTION_NAMES);

  const { options, actions, seed = null } = run;
  const all = timed(actions);
  const world = new World(system, {
    network: 'bag',
    seed: seed ?? 0,
    ...withoutUndefined(worldOptions),
    fused: options.fused,
  });
  const tracer = new Tracer(world, show);

  let skip: SkipMark | undefined;
  const onSkipped = (): void => {
    skip ??= { position: tracer.events.length, at: world.now };
  };
  const performed = atOnce(replaying(world, options.clocks, all, { performer: tracer, onSkipped }));
  return withMismatch(tracer.events, compared('traceOf', run, performed), skip);
}

/** Parses the actions if they are in the saved format. Throws `RangeError` for a malformed one. */
export const timed = (actions: Run['actions'] | readonly TimedAction[]): readonly TimedAction[] =>
  actions.every((each): each is TimedAction => 'action' in each) ? actions : parsedActions(actions as Run['actions']);
