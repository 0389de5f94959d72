/** The fixture of tests that restart a release's clusters at their recorded addresses. */

import { mkdtempDisposable } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect } from 'vitest';
import { extractCluster, frozenBackup, frozenFile } from './archive.ts';
import { NO_TIMEOUT_MS, until } from './clusters-0.0.0-beta.ts';
import { addressesOf, type ClusterName } from './clusters-0.1.0.ts';
import type { Release } from './releases.ts';

/** The ports are fixed, so test files take turns: each holds this port while it runs. */
const LOCK_PORT = 7600;

export type ReleasedData = ReturnType<typeof useReleasedData>;

/** Gives each test of the calling file an empty folder, and fails it if a member logs an error. */
export function useReleasedData(release: Release) {
  const lock = createServer();
  beforeAll(async () => {
    await until(
      () =>
        new Promise<boolean>((resolve) => {
          lock.removeAllListeners().once('error', () => resolve(false));
          lock.listen(LOCK_PORT, '127.0.0.1', () => resolve(true));
        }),
    );
  });
  afterAll(() => void lock.close());

  let folder: string;
  let running: { close(): Promise<unknown> }[];
  let errors: string[];
  beforeEach(async ({ onTestFinished }) => {
    const { path, remove } = await mkdtempDisposable(join(tmpdir(), 'released-data-'));
    folder = path;
    running = [];
    errors = [];
    onTestFinished(() => remove());
  });
  afterEach(async () => {
    await Promise.all(running.map((node) => node.close()));
    expect(errors).toEqual([]);
  });

  function optionsOf(name: ClusterName, id: string, ids: readonly string[]) {
    const log = (level: string, message: string): void => void (level === 'error' && errors.push(`${id}: ${message}`));
    return { name, id, dir: join(folder, id), members: addressesOf(name, ids), timeoutMs: NO_TIMEOUT_MS, log };
  }

  function closedLater<Node extends { close(): Promise<unknown> }>(node: Node): Node {
    running.push(node);
    return node;
  }

  /** Returns the contents that the release read from a cluster, or at the time of a backup. */
  const recorded = async <Contents>(name: string): Promise<Contents> =>
    JSON.parse(`${frozenFile(release, `${name}.json`)}`) as Contents;

  return {
    closedLater,
    optionsOf,
    recorded,
    backup: (name: string): AsyncIterable<Uint8Array> => frozenBackup(release, name),
    dirOf: (id: string): string => join(folder, id),
    unpackCluster: (name: string): Promise<void> => extractCluster(release, name, folder),
    /** Returns the errors that have been logged so far, which then do not fail the test. */
    takeErrors: (): string[] => errors.splice(0),
  };
}
