/**
 * A protocol of `@dsys/core` in synchronous rounds, so that `run` and `hexagonAttack` can attack it as it is:
 *
 *     round 1: asked to propose ──► frames      round 2: all of them arrive, timers run out ──► frames      …
 *
 * That is kinder than any network: no frame is late or lost, and disks take no time. A state is the list of all that a node has heard. The
 * core is made anew from it, and so states stay plain data.
 */
import { isDecodeError, type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { Protocol, Vocabulary } from '@dsys/core';
import { type ApplyWork, type CoreOf, Executor, type Flush, type Host, type Input, type Ref } from '@dsys/core';
import { checkInteger, checkValues, MOST_NODES } from './checked.js';
import type { Rounds, Value } from './rounds.js';

const OPTION_NAMES: OptionNames<InRoundsOptions<Vocabulary, Value>> = {
  nodes: true,
  rounds: true,
  values: true,
  decided: true,
  options: true,
  ask: true,
  roundMs: true,
};

/** How a core is played in rounds. */
export interface InRoundsOptions<V extends Vocabulary, D extends Value> {
  /** The ids of the generals, in their order. */
  readonly nodes: readonly string[];
  /** The rounds after which each node should have decided, 1..64. */
  readonly rounds: number;
  /** All values that can be agreed on, 2 or more. */
  readonly values: readonly D[];
  /** Reads a core: its decision, or null while it has none. */
  readonly decided: (core: CoreOf<V>) => D | null;
  /** The options of a node's core. Default: `{}`. */
  readonly options?: (id: string, value: D) => V['options'];
  /** How a node is asked to propose its value. Default: with the value's text in UTF-8 as a command. */
  readonly ask?: (value: D, ref: Ref) => Input<V>;
  /** The length of a round, for timers. Default 100. */
  readonly roundMs?: number;
}

/** All that a node knows: its value, and for each round the frames of each general. */
export interface HeardSoFar<D extends Value> {
  readonly me: number;
  readonly value: D;
  readonly heard: readonly (readonly (readonly RoundBytes[])[])[];
}

/** The bytes of a frame: `protocol.decodeMessage(Uint8Array.from(bytes))` reads them. */
export type RoundBytes = readonly number[];

/**
 * The protocol in rounds. A node that has not decided after the last one decides `undecided`. One whose core throws, since a traitor made it
 * contradict itself, says nothing more. Throws `TypeError` or `RangeError` that names the option.
 */
export function inRounds<V extends Vocabulary, D extends Value>(
  protocol: Protocol<V>,
  options: InRoundsOptions<V, D>,
): Rounds<HeardSoFar<D>, RoundBytes, D | 'undecided'> {
  if (typeof protocol?.recover !== 'function') throw wrongType('protocol', 'a protocol of @dsys/core', protocol);
  const {
    nodes,
    rounds,
    decided,
    options: optionsFor = () => ({}),
    ask = propose,
    roundMs = 100,
  } = resolveOptions('inRounds', options, OPTION_NAMES);
  if (!Array.isArray(nodes) || !nodes.every((id) => typeof id === 'string'))
    throw wrongType('nodes', 'a list of ids', nodes);
  if (nodes.length < 2 || nodes.length > MOST_NODES || new Set(nodes).size < nodes.length)
    throw outOfRange('nodes', `2..${MOST_NODES} different ids`, nodes.join());
  checkInteger('rounds', rounds, 1, 64);
  checkInteger('roundMs', roundMs, 1, 86_400_000);
  for (const [name, value] of Object.entries({ decided, options: optionsFor, ask }))
    if (typeof value !== 'function') throw wrongType(name, 'a function', value);
  const values = checkValues(options.values, []);
  const played = new WeakMap<HeardSoFar<D>, PlayedNode<V>>();
  const nodeOf = (told: HeardSoFar<D>): PlayedNode<V> => {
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
      if (count !== nodes.length) throw outOfRange('nodes', `${nodes.length}, as in inRounds`, count);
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

/** Timers that may run out one after the other at one moment. */
const MOST_TIMEOUTS = 100;

/** One node whose disk and state machine are done at once. */
class PlayedNode<V extends Vocabulary> implements Host<V> {
  readonly executor: Executor<V>;
  /** The frames of the latest round, by receiver. */
  frames: ReadonlyMap<string, readonly RoundBytes[]> = new Map();
  private readonly protocol: Protocol<V>;
  private readonly nodes: readonly string[];
  private readonly id: string;
  // Nobody waits for an answer, and no snapshot is ever done.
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

  /** A round ends: all frames arrive, the node's own first. */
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

  /** Steps these inputs, and then the timers that are due. */
  take(now: number, inputs: () => readonly Input<V>[]): void {
    if (this.isDown) return;
    try {
      for (const input of inputs()) {
        this.executor.step(input, now);
        this.settle(now);
      }
      for (let i = 0; i < MOST_TIMEOUTS && this.executor.timeout(now); i++) this.settle(now);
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
      if (work !== undefined)
        this.executor.appliedDone(now, work.type === 'entries' ? work.entries.map(() => new Uint8Array()) : []);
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
