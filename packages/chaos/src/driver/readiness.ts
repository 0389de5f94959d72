/** Waits until a started node is ready, and explains why if it is not. */
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import type { ClusterNode, NodeOptions } from '../cluster-types.ts';
import { probePort } from './ports.ts';
import { MAX_LOG_LENGTH } from './processes.ts';
import { until } from './waiting.ts';

export async function waitUntilReady(
  child: ChildProcessWithoutNullStreams,
  node: ClusterNode<string>,
  ready: NodeOptions<string, string>['ready'],
  timeoutMs: number,
): Promise<void> {
  const exited = new AbortController();
  // Unlike `exit`, the `close` event follows the last output.
  child.once('close', (code, signal) => {
    const hint = code === 0 ? '; a node must stay in the foreground' : '';
    const reason = child.pid === undefined ? 'could not be started' : `exited with ${signal ?? `code ${code}`}${hint}`;
    exited.abort(new Error(`It ${reason}`));
  });

  const wait = (what: string, check: () => unknown) => until(what, check, timeoutMs, exited.signal);
  if (ready === undefined) return wait(`its listenPort ${node.listenPort}`, () => probePort(node.listenPort));
  if (typeof ready === 'function') return wait('its readiness check to return a truthy value', () => ready(node));

  let output = '';
  let hasMatched = false;
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (text: string) => {
      if (hasMatched) return;
      output = output.slice(-MAX_LOG_LENGTH) + text;
      hasMatched = output.search(ready) >= 0;
    });
  }

  return wait(`output that matches ${ready}`, () => hasMatched);
}
