/** The fixture of tests that restart a release's clusters at their recorded addresses. */
import { createReadStream } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createGunzip, gunzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, beforeEach, expect } from 'vitest';
import { addressesOf, type ClusterName } from './clusters-0ece5630.js';
import { until } from './clusters-89dfd511.js';
import { unpack } from './packed.js';
import { type Release, VECTORS } from './releases.js';
import { NO_TIMEOUT_MS } from './rolling-upgrade.js';

/** The ports are fixed, so test files take turns: each holds this port while it runs. */
const LOCK_PORT = 7600;

/** Gives each test of the calling file an empty folder, and fails it if a member logs an error. */
export function useReleasedData(release: Release) {
  const data = join(VECTORS[release], 'data');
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
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'released-data-'));
    running = [];
    errors = [];
  });
  afterEach(async () => {
    await Promise.all(running.map((node) => node.close()));
    await rm(folder, { recursive: true, force: true });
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
    JSON.parse(`${gunzipSync(await readFile(join(data, `${name}.json.gz`)))}`) as Contents;

  const backup = (name: string): AsyncIterable<Uint8Array> =>
    createReadStream(join(data, `${name}.gz`)).pipe(createGunzip());

  return {
    backup,
    closedLater,
    optionsOf,
    recorded,
    dirOf: (id: string): string => join(folder, id),
    unpackCluster: (name: string): Promise<void> => unpack(join(data, name), folder),
    /** Returns the errors that have been logged so far, which then do not fail the test. */
    takeErrors: (): string[] => errors.splice(0),
  };
}
