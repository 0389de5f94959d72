import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { onTestFinished } from 'vitest';
import type { dsys, Given } from './dsys.ts';

/** Starts a command that runs until it is interrupted. */
export function running(start: (given: Given) => ReturnType<typeof dsys>) {
  const [stdout, interrupt] = [new PassThrough({ encoding: 'utf8' }), new AbortController()];
  let out = '';
  stdout.on('data', (text) => (out += text));
  const ended = start({ stdout, signal: interrupt.signal });
  const stop = () => {
    interrupt.abort();
    return ended;
  };
  onTestFinished(async () => void (await stop()));
  async function printed(text: string | RegExp) {
    const failed = ended.then(({ err }) => Promise.reject(new Error(`The command ended: ${err}`)));
    failed.catch(() => undefined);
    while (!(typeof text === 'string' ? out.includes(text) : text.test(out)))
      await Promise.race([once(stdout, 'data'), failed]);
    return out;
  }
  return { printed, stop };
}
