import { type Options, SingleBar } from 'cli-progress';
import type { Io } from './io.ts';
import { showText } from './key.ts';

/** Shows progress while a long input is read: only on stderr, only on a terminal, and only after a second. */
export interface Progress {
  /** Sets the progress: all bytes read and all items done so far. */
  update(bytes: number, items: number): void;
  /** Removes the bar. May be called again. */
  stop(): void;
}

export interface ProgressOptions {
  /** The name of the input. */
  readonly name: string;
  /** The items that are counted, such as `keys`. */
  readonly unit: string;
  /** Size of the input, if it is known. Without it, there is a count and a rate, but no bar. */
  readonly totalBytes: number | undefined;
}

export function startProgress(io: Io, { name, unit, totalBytes }: ProgressOptions): Progress {
  if (io.stderr.isTTY !== true || io.env['TERM'] === 'dumb') return NONE;

  const startedAt = io.now();
  let bar: SingleBar | undefined;
  return {
    update(bytes, items) {
      const seconds = (io.now() - startedAt) / 1000;
      if (bar === undefined && seconds < SHOW_AFTER_SECONDS) return;

      const left = totalBytes === undefined ? 0 : seconds * (totalBytes / bytes - 1);
      const payload = {
        name: showText(name, 40),
        items: count(items),
        rate: count(items / seconds),
        left: count(Math.max(0, left)),
      };

      if (bar === undefined) {
        const format =
          totalBytes === undefined ? `{name}  ${COUNTED}` : `{name}  {bar} {percentage} %  ${COUNTED}  {left} s left`;
        bar = new SingleBar({ ...BAR_OPTIONS, stream: io.stderr, format: format.replaceAll('UNIT', unit) });
        bar.start(Math.max(totalBytes ?? 0, bytes, 1), bytes, payload);
      } else {
        bar.update(Math.min(bytes, bar.getTotal()), payload);
      }
    },
    stop() {
      bar?.stop();
    },
  };
}

const SHOW_AFTER_SECONDS = 1;
const COUNTED = '{items} UNIT, {rate}/s';
const BAR_OPTIONS: Options = {
  clearOnComplete: true,
  hideCursor: true,
  // The program handles Ctrl-C itself: it aborts the context's signal, and the reader then stops the bar.
  gracefulExit: false,
  barsize: 24,
  barCompleteChar: '█',
  barIncompleteChar: '░',
  fps: 5,
  // Keys arrive faster than the bar is drawn, and an exiting process must not wait for a final redraw.
  synchronousUpdate: true,
};

const NONE: Progress = { update: () => undefined, stop: () => undefined };

const count = (n: number): string => Math.round(n).toLocaleString('en-US');
