/** Reads a saved run, with or without its `trace`, or a trace alone, and checks every field. */
import type { TracedEvent } from '@dsys/drawing';
import { parseRun, type Run } from '@dsys/sim';
import { inputError } from '../../shared/exit.ts';

export interface SavedTrace {
  /** Null if the file does not specify it. */
  readonly system: string | null;
  readonly seed: number | null;
  readonly events: readonly TracedEvent[];
}

/** Returns the trace, or the run if it has none. Throws an input error, which names the event or the field. */
export function readSavedTrace(text: string, name: string): SavedTrace | Run {
  const value = parse(text, name);
  if (Array.isArray(value)) return { system: null, seed: null, events: value.map((each, i) => eventOf(each, i, name)) };

  const { system, seed, trace, actions } = value as Record<string, unknown>;
  if (!Array.isArray(trace)) {
    if (Array.isArray(actions)) return runOf(text, name);
    throw inputError(
      `${name} is neither a saved run nor a trace`,
      'A run has "actions"; a trace is an array of events, or one event per line.',
    );
  }

  return {
    system: typeof system === 'string' ? system : null,
    seed: typeof seed === 'number' ? seed : null,
    events: trace.map((each, i) => eventOf(each, i, name)),
  };
}

function runOf(text: string, name: string): Run {
  try {
    return parseRun(text);
  } catch (error) {
    throw inputError(`${name} is not a valid run: ${(error as Error).message}`);
  }
}

function parse(text: string, name: string): object {
  if (text.trim() === '') throw inputError(`${name} is empty`, 'Check that the file was written completely.');

  try {
    const value: unknown = JSON.parse(text);
    // One event alone is a trace of one line.
    if (typeof value === 'object' && value !== null) return 'node' in value ? [value] : value;
  } catch {
    // The file may still be newline-delimited JSON.
  }

  return text.split('\n').flatMap((line, i) => {
    if (line.trim() === '') return [];
    try {
      return [JSON.parse(line) as unknown];
    } catch {
      throw inputError(
        `${name}:${i + 1}: not JSON: ${line.slice(0, 60)}`,
        'A trace is JSON: an array of events, or one event per line.',
      );
    }
  });
}

function eventOf(value: unknown, i: number, name: string): TracedEvent {
  const refuse = (field: string, expected: string) =>
    inputError(`${name}: event ${i + 1}: "${field}" must be ${expected}`);
  if (typeof value !== 'object' || value === null) throw inputError(`${name}: event ${i + 1} is not an object`);

  const { at, node, type, peers = [], text = '', state = null, clock = null } = value as Record<string, unknown>;
  if (typeof at !== 'number' || !Number.isFinite(at)) throw refuse('at', 'a number of microseconds');
  if (typeof node !== 'string') throw refuse('node', 'a string');
  if (typeof type !== 'string') throw refuse('type', 'a string');
  if (typeof text !== 'string') throw refuse('text', 'a string');
  if (state !== null && typeof state !== 'string') throw refuse('state', 'a string or null');
  if (!Array.isArray(peers) || peers.some((peer) => typeof peer !== 'string')) {
    throw refuse('peers', 'an array of strings');
  }
  if (
    clock !== null &&
    (typeof clock !== 'object' || Object.values(clock as object).some((each) => typeof each !== 'number'))
  ) {
    throw refuse('clock', 'an object of numbers, or null');
  }

  return { at, node, type, peers: peers as string[], text, state, clock: clock as TracedEvent['clock'] };
}
