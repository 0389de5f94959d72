/** Readers copy the state machines of the guides and examples, so each must restore a large state from any chunks. */
import { readdirSync, readFileSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { type StateMachine, withBufferedSnapshots } from '@dsys/core';
import { transformSync } from 'esbuild';
import { expect, test } from 'vitest';
import { encode, Store as NumberStore } from '../advanced/http-kv/store.ts';
import { Store as ByteStore, encodeOperation } from '../advanced/lin-kv/store.ts';
import { Ledger } from '../services/shared-ledger/low-level/ledger.ts';

const ROOT = new URL('../../', import.meta.url);
const read = (file: string): string => readFileSync(new URL(file, ROOT), 'utf8');

const MEGABYTE = 2 ** 20;
/** Characters of two, three and four bytes, after a byte order mark, which `TextDecoder` would drop. */
const textOf = (bytes: number): string => `\ufeff${'é€😀'.repeat(Math.ceil(bytes / 9))}`;
const KEYS = Array.from({ length: 1_100 }, (_, i) => `${i}${textOf(1_000)}`);

interface Workload {
  readonly commands: readonly Uint8Array[];
  readonly minSnapshotBytes: number;
}
const TEXT: Workload = { commands: [Buffer.from(textOf(MEGABYTE))], minSnapshotBytes: MEGABYTE };
const perKey = (command: (key: string) => Uint8Array): Workload => ({
  commands: KEYS.map(command),
  minSnapshotBytes: MEGABYTE,
});

/** State machines inside programs: the start of each declaration, and an expression for the state machine. */
const EXCERPTS: readonly (readonly [file: string, start: string, expression: string, workload: Workload])[] = [
  ['apps/docs/guide/raft-node.md', 'let text =', 'stateMachine', TEXT],
  ['packages/core/src/protocol/buffered-snapshots.ts', 'const [encoder,', 'stateMachine', TEXT],
  ['examples/advanced/two-data-centres.ts', 'class Notice', 'withBufferedSnapshots(new Notice())', TEXT],
];

/** A `restore` method or property that has a parameter, outside inline code. */
const RESTORE = /^[^`\n]* restore(?:: (?:async )?)?\(\w/gm;

/** The names that the excerpts use. Sessions are left out, so that all excerpts take plain commands. */
const SCOPE = {
  withBufferedSnapshots,
  withSessions: (stateMachine: StateMachine) => stateMachine,
};

test.each(EXCERPTS)('%s: the state machine at "%s" survives a snapshot', async (file, start, expression, workload) => {
  const text = read(file).replace(/^ \* /gm, '');
  expect(text).toContain(start);
  // The declaration ends at the first closing brace that is not indented.
  const [declaration] = /[\s\S]*?\n\}.*/.exec(text.slice(text.indexOf(start)))!;
  const { code } = transformSync(declaration, { loader: 'ts' });
  const create = new Function(...Object.keys(SCOPE), `${code}; return ${expression};`);
  await expectRoundTrip(() => create(...Object.values(SCOPE)), workload);
});

test.each<[string, () => StateMachine, Workload]>([
  ['http-kv', () => withBufferedSnapshots(new NumberStore()), perKey((key) => encode({ op: 'add', key, value: 1 }))],
  [
    'lin-kv',
    () => new ByteStore(),
    perKey((key) => encodeOperation({ type: 'cas', key, from: null, to: encode(key) })),
  ],
  ['shared-ledger', () => withBufferedSnapshots(new Ledger()), perKey((to) => encode({ pay: 1, to }))],
])('examples/%s: the state machine survives a snapshot', (_, create, workload) => expectRoundTrip(create, workload));

test('every state machine in a guide or package README that reads a snapshot is listed in EXCERPTS', () => {
  const list = (folder: string) => readdirSync(new URL(folder, ROOT)).map((name) => `${folder}/${name}`);
  const isPage = (file: string) => file.endsWith('.md');
  const readmes = list('packages').map((folder) => `${folder}/README.md`);
  const pages = ['apps/docs/index.md', ...list('apps/docs/guide').filter(isPage), ...readmes];
  const found = pages.flatMap((page) => Array.from(read(page).matchAll(RESTORE), () => page));
  const listed = EXCERPTS.map(([file]) => file).filter(isPage);
  expect(found.sort()).toEqual(listed.sort());
});

/** Checks that a restored copy has the original's snapshot, and gives the original's result for another command. */
async function expectRoundTrip(create: () => StateMachine, { commands, minSnapshotBytes }: Workload): Promise<void> {
  const entries = commands.map((bytes, i) => ({ index: i + 1, client: `client ${i}`, bytes }));
  const nextResult = async (machine: StateMachine) => Buffer.concat(await machine.apply(entries.slice(-1)));
  const [original, copy] = [create(), create()];
  await original.apply(entries);
  const snapshot = await buffer(original.snapshot());
  expect(snapshot.length).toBeGreaterThanOrEqual(minSnapshotBytes);
  await copy.restore(inOddChunks(snapshot));
  expect(snapshot.equals(await buffer(copy.snapshot())), 'the snapshots are equal').toBe(true);
  expect((await nextResult(copy)).equals(await nextResult(original)), 'the results are equal').toBe(true);
}

/** Yields chunks of 0, 1, 2, … bytes. */
async function* inOddChunks(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let at = 0, size = 0; at < bytes.length; at += size++) yield new Uint8Array(bytes.subarray(at, at + size));
}
