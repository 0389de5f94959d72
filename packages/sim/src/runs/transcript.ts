/** Text formats for traces. */

import { type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import type { ProtocolTypes } from '@dsys/core';
import type { System } from '../system.ts';
import { type Traceable, type TraceEvent, type TraceFormatters, traceOf } from './trace.ts';

/** Options of {@link transcript}. */
export interface TranscriptOptions {
  /**
   * Whether to append the vector clock to each line.
   *
   * @defaultValue `false`
   */
  readonly clocks?: boolean;
  /**
   * Width of the description column, in characters. Longer text is truncated.
   *
   * @defaultValue 40
   */
  readonly textWidth?: number;
}

const OPTION_NAMES: OptionNames<TranscriptOptions> = { clocks: true, textWidth: true };

/**
 * Formats a trace with one line per event. The columns are virtual time in milliseconds, node, event type, peers,
 * description, and the node's state if it changed:
 *
 *      150.000  n1  timeout                                                       candidate, term 1
 *      150.000  n1  persist           #1
 *      150.000  n1  send       n2 n3  vote 1 0
 *      152.310  n2  receive    n1     vote 1 0                                     follower, term 1
 *
 * @example
 * ```ts
 * import { type TraceEvent, transcript } from '@dsys/sim';
 *
 * declare const events: TraceEvent[];
 * console.log(transcript(events, { clocks: true }));
 * ```
 */
export function transcript(events: readonly TraceEvent[], options: TranscriptOptions = {}): string {
  const { clocks = false, textWidth = 40 } = resolveOptions('transcript', options, OPTION_NAMES);
  checkEvents(events);
  const nodeWidth = widest(events.map(({ node }) => node));
  const peersWidth = widest(events.map(({ peers }) => peers.join(' ')));
  const typeWidth = Math.max(9, widest(events.map(({ type }) => type)));
  const stateWidth = clocks ? widest(events.map(({ state }) => state ?? '')) : 0;
  const lines = events.map(({ at, node, type, peers, text, state, clock }) => {
    // These two have no later column, and must be read in full.
    const shownText = type === 'broken' || type === 'mismatch' ? text : cut(text, textWidth);
    const columns = [
      millis(at).padStart(11),
      node.padEnd(nodeWidth),
      type.padEnd(typeWidth),
      peers.join(' ').padEnd(peersWidth),
      shownText.padEnd(textWidth),
      (state ?? '').padEnd(stateWidth),
    ];

    if (clocks && clock !== null) columns.push(`[${clockText(clock)}]`);
    return columns.join('  ').trimEnd();
  });
  return lines.map((line) => `${line}\n`).join('');
}

/**
 * Replays a run and returns its {@link transcript}.
 *
 * @example
 * ```ts
 * import type { ProtocolTypes } from '@dsys/core';
 * import { type Run, type System, transcriptOf } from '@dsys/sim';
 *
 * declare const system: System<ProtocolTypes>;
 * declare const run: Run;
 * console.log(transcriptOf(system, run));
 * ```
 */
export function transcriptOf<V extends ProtocolTypes, Op>(
  system: System<V, Op>,
  run: Traceable,
  options: TranscriptOptions & {
    /** Formatters for the protocol's messages, state and events. */
    readonly show?: TraceFormatters<V>;
  } = {},
): string {
  const { show, ...columns } = resolveOptions('transcriptOf', options, { ...OPTION_NAMES, show: true });
  return transcript(traceOf(system, run, show), columns);
}

/**
 * Formats a trace for the ShiViz visualizer. Use the log parsing expression `(?<host>\S*)
 * (?<clock>{.*})\n(?<event>.*)`. Injected faults have no vector clock and are omitted.
 *
 * @example
 * ```ts
 * import { shiviz, type TraceEvent } from '@dsys/sim';
 *
 * declare const events: TraceEvent[];
 * console.log(shiviz(events));
 * ```
 */
export function shiviz(events: readonly TraceEvent[]): string {
  checkEvents(events);
  return events
    .filter(({ clock }) => clock !== null)
    .map(
      ({ node, clock, type, peers, text }) =>
        `${node} ${JSON.stringify(clock)}\n${[type, ...peers, text].join(' ').trim()}\n`,
    )
    .join('');
}

function checkEvents(events: readonly TraceEvent[]): void {
  if (!Array.isArray(events)) throw wrongType('events', 'an array of events', events);
}

/** Always prints three decimals, to keep the column aligned. */
function millis(us: number): string {
  const fraction = us % 1_000;
  return `${(us - fraction) / 1_000}.${String(fraction).padStart(3, '0')}`;
}

function cut(text: string, width: number): string {
  const line = text.replaceAll(/\s+/g, ' ');
  return line.length <= width ? line : `${line.slice(0, width - 1)}…`;
}

const clockText = (clock: Readonly<Record<string, number>>): string =>
  Object.entries(clock)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([node, count]) => `${node}:${count}`)
    .join(' ');

const widest = (texts: readonly string[]): number => texts.reduce((width, { length }) => Math.max(width, length), 0);
