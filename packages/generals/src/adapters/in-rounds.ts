/**
 * Runs a `@dsys/core` protocol in synchronous rounds, so that `run` and `hexagonAttack` can attack it unmodified:
 *
 *     round 1: propose ──► frames      round 2: all frames arrive, timers fire ──► frames      …
 *
 * No frame is late or lost, and disks are instant. A state is the list of frames that a node has received. The core is
 * rebuilt from that list, which keeps states plain data.
 */
import { integerWithin, isDecodeError, type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { Protocol, ProtocolTypes } from '@dsys/core';
import { type ApplyWork, type CoreOf, Executor, type Flush, type Host, type Input, type Ref } from '@dsys/core';
import type { Rounds, Value } from '../synchronous/rounds.ts';
import { checkValues, MAX_NODES } from '../validation.ts';

const OPTION_NAMES: OptionNames<InRoundsOptions<ProtocolTypes, Value>> = {
  nodes: true,
  rounds: true,
  values: true,
  decided: true,
  options: true,
  ask: true,
  roundMs: true,
};

/** Options of {@link inRounds}. */
export interface InRoundsOptions<V extends ProtocolTypes, D extends Value> {
  /** IDs of the generals, in order. */
  readonly nodes: readonly string[];
  /** Number of rounds after which every node should have decided, from 1 to 64. */
  readonly rounds: number;
  /** All values that can be agreed on, 2 or more. */
  readonly values: readonly D[];
  /** Returns a core's decision, or null. */
  readonly decided: (core: CoreOf<V>) => D | null;
  /**
   * Returns the protocol options for a node.
   *
   * @defaultValue `() => ({})`
   */
  readonly options?: (id: string, value: D) => V['options'];
  /**
   * Builds the input that proposes a value.
   *
   * @defaultValue a `propose` input with the value as UTF-8 text
   */
  readonly ask?: (value: D, ref: Ref) => Input<V>;
  /**
   * Duration of a round in milliseconds, which drives the core's timers.
   *
   * @defaultValue 100
   */
  readonly roundMs?: number;
}

/** A node's state under {@link inRounds}: its input, and the frames that it received by round and sender. */
export interface InRoundsState<D extends Value> {
  readonly me: number;
  readonly value: D;
  readonly heard: readonly (readonly (readonly RoundBytes[])[])[];
}

/** The bytes of a frame: `protocol.decodeMessage(Uint8Array.from(bytes))` reads them. */
export type RoundBytes = readonly number[];

/**
 * Adapts a `@dsys/core` protocol to synchronous rounds. A node without a decision after the last round decides
 * `undecided`. A node whose core throws stops sending.
 *
 * @throws TypeError or RangeError if an option is invalid.
 * @example
 * ```ts
 * import type { CoreOf, Protocol, ProtocolTypes } from '@dsys/core';
 * import { hexagonAttack, inRounds } from '@dsys/generals';
 *
 * declare const protocol: Protocol<ProtocolTypes>;
 * declare const decided: (core: CoreOf<ProtocolTypes>) => string | null;
 * const rounds = inRounds(protocol, { nodes: ['n1', 'n2', 'n3'], rounds: 12, values: ['a', 'b'], decided });
 * console.log(hexagonAttack(rounds).length);
 * ```
 */
export function inRounds<V extends ProtocolTypes, D extends Value>(
  protocol: Protocol<V>,
  options: InRoundsOptions<V, D>,
): Rounds<InRoundsState<D>, RoundBytes, D | 'undecided'> {
  if (typeof protocol?.recover !== 'function') throw wrongType('protocol', 'a Protocol from @dsys/core', protocol);

  const {
    nodes,
    rounds,
    decided,
    options: optionsFor = () => ({}),
    ask = propose,
    roundMs = 100,
  } = resolveOptions('inRounds', options, OPTION_NAMES);
  if (!Array.isArray(nodes) || !nodes.every((id) => typeof id === 'string')) {
    throw wrongType('nodes', 'a list of node IDs', nodes);
  }
  if (nodes.length < 2 || nodes.length > MAX_NODES || new Set(nodes).size < nodes.length) {
    throw outOfRange('nodes', `a list of 2 to ${MAX_NODES} distinct IDs`, nodes.join());
  }

  integerWithin('rounds', rounds, 1, 64);
  integerWithin('roundMs', roundMs, 1, 86_400_000);
  for (const [name, value] of Object.entries({ decided, options: optionsFor, ask })) {
    if (typeof value !== 'function') throw wrongType(name, 'a function', value);
  }

  const values = checkValues(options.values, []);
  const played = new WeakMap<InRoundsState<D>, PlayedNode<V>>();

  const nodeOf = (told: InRoundsState<D>): PlayedNode<V> => {
    let node = played.get(told);
    if (node === undefined) {
      const id = nodes[told.me]!;
      node = new PlayedNode(protocol, nodes, id, optionsFor(id, told.value));
      node.take(0, () => [ask(told.value, 1)]);
      for (const [i, frames] of told.heard.entries()) node.hear((i + 1) * roundMs, frames);
      played.set(told, node);
    }
    return node;
  };

  return {
    rounds,
    values,
    begin(me, value, count) {
      if (count !== nodes.length) {
        throw outOfRange('nodes', `${nodes.length} (the number of nodes passed to inRounds)`, count);
      }
      return { me, value: value as D, heard: [] };
    },
    say: (told, _round, to) => nodeOf(told).frames.get(nodes[to]!) ?? [],
    hear: (told, _round, heard) => ({ ...told, heard: [...told.heard, heard] }),
    decide: (told) => decided(nodeOf(told).executor.core) ?? 'undecided',
  };
}

const propose = (value: Value, ref: Ref) =>
  ({ type: 'propose', commands: [{ ref, bytes: new TextEncoder().encode(`${value}`) }] }) as const;

const ignore = (): void => undefined;

/** Maximum number of consecutive timeouts at one instant. */
const MAX_TIMEOUTS = 100;

/** A node whose disk and state machine complete immediately. */
class PlayedNode<V extends ProtocolTypes> implements Host<V> {
  readonly executor: Executor<V>;
  /** The frames of the latest round, by receiver. */
  frames: ReadonlyMap<string, readonly RoundBytes[]> = new Map();
  private readonly protocol: Protocol<V>;
  private readonly nodes: readonly string[];
  private readonly id: string;
  // There are no clients, and snapshots never complete.
  readonly answer: () => void = ignore;
  readonly readSnapshot: () => void = ignore;
  readonly writeSnapshot: () => void = ignore;
  readonly removeSnapshot: () => void = ignore;
  readonly setPeers: () => void = ignore;
  readonly emit: () => void = ignore;
  private flushes: Flush[] = [];
  private works: ApplyWork[] = [];
  private nextPosition = 1;
  private isDown = false;

  constructor(protocol: Protocol<V>, nodes: readonly string[], id: string, options: V['options']) {
    this.protocol = protocol;
    this.nodes = nodes;
    this.id = id;
    const recovery = { id, boot: 1, appliedIndex: 0, nextPosition: 1, snapshots: [], damage: null };
    const { core, outputs } = protocol.recover(options, recovery, [], 0);
    this.executor = new Executor({ protocol, core, host: this, nextPosition: 1 });
    this.executor.start(outputs, 0);
    this.settle(0);
  }

  /** Delivers a round's frames, starting with the node's own. */
  hear(now: number, heard: readonly (readonly RoundBytes[])[]): void {
    const own = this.frames.get(this.id) ?? [];
    this.frames = new Map();
    const said = [[this.id, own] as const, ...heard.map((frames, from) => [this.nodes[from]!, frames] as const)];
    this.take(now, () =>
      said.flatMap(([from, frames]) =>
        frames.flatMap((bytes) => {
          const message = this.read(bytes);
          return message === null ? [] : [{ type: 'receive', from, message: message.said } as const];
        }),
      ),
    );
  }

  /** Passes these inputs to the core, and then fires the timers that are due. */
  take(now: number, inputs: () => readonly Input<V>[]): void {
    if (this.isDown) return;

    try {
      for (const input of inputs()) {
        this.executor.step(input, now);
        this.settle(now);
      }
      for (let i = 0; i < MAX_TIMEOUTS && this.executor.timeout(now); i++) this.settle(now);
    } catch {
      this.isDown = true;
      this.frames = new Map();
    }
  }

  send(to: string | readonly string[], message: V['message']): void {
    const bytes = [...this.protocol.encodeMessage(message)];
    const frames = new Map(this.frames);
    for (const id of [to].flat()) frames.set(id, [...(frames.get(id) ?? []), bytes]);
    this.frames = frames;
  }

  flush(flush: Flush): void {
    this.flushes.push(flush);
  }

  apply(work: ApplyWork): void {
    this.works.push(work);
  }

  private settle(now: number): void {
    for (;;) {
      this.executor.pump();
      const flush = this.flushes.shift();
      const work = this.works.shift();
      if (flush === undefined && work === undefined) return;

      if (flush !== undefined) {
        const first = this.nextPosition;
        this.nextPosition += flush.records.length;
        this.executor.flushed(now, { first, last: this.nextPosition - 1 });
      }

      if (work !== undefined) {
        this.executor.appliedDone(now, work.type === 'entries' ? work.entries.map(() => new Uint8Array()) : []);
      }
    }
  }

  /** A traitor's frame can be anything. */
  private read(bytes: unknown): { readonly said: V['message'] } | null {
    if (!Array.isArray(bytes)) return null;
    try {
      return { said: this.protocol.decodeMessage(Uint8Array.from(bytes)) };
    } catch (error) {
      if (isDecodeError(error)) return null;
      throw error;
    }
  }
}
