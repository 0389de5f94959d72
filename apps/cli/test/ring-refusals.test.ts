/** Lists that `@dsys/hashring` refuses: each error names a remedy that works on the command line. */
import { Ring } from '@dsys/hashring';
import { expect, test } from 'vitest';
import { dsys, file } from './dsys.ts';

const COMMANDS = ['ownership', 'explain key', 'plan --add new', 'compare --a dsys --b dsys'];
const SMALL_WEIGHTS = Array.from({ length: 20 }, (_, i) => ({ id: `n${i}`, weight: 0.01 }));

test.each([
  ['["a", " b"]', 'stdin: node 2: the id " b"'],
  ['[{ "id": "a", "zone": "east " }]', 'stdin: node 1: the zone "east "'],
  ['id,zone\na," east"\n', 'stdin:2: the zone " east"'],
])('the list %j is refused for whitespace around a name', async (stdin, cause) => {
  const { code, err } = await dsys('ring ownership --nodes -', { stdin });
  expect([code, err]).toEqual([3, expect.stringContaining(`${cause} begins or ends with whitespace`)]);
  expect(err).toContain('"allowWhitespace": true');
});

test.each(['ring', 'rendezvous', 'jump'])(
  'allowWhitespace keeps a padded ID with the strategy %s',
  async (strategy) => {
    const stdin = '[{ "id": " b", "allowWhitespace": true }]';
    const { out } = await dsys(`ring explain key --json --strategy ${strategy} --nodes -`, { stdin });
    expect(JSON.parse(out).owner).toBe(' b');
  },
);

test.each(COMMANDS)('ring %s refuses weights that unbalance the ring, until it has --weight-unit', async (command) => {
  const call = `ring ${command.replace('new', 'new=0.01')} --nodes ${file('small.json', JSON.stringify(SMALL_WEIGHTS))}`;
  expect(await dsys(call)).toMatchObject({ code: 3, out: '', err: expect.stringContaining('--weight-unit 0.01 ') });
  for (const unit of [0.01, 1]) expect(await dsys(`${call} --weight-unit ${unit}`)).toMatchObject({ code: 0, err: '' });
});

test.each(COMMANDS)('ring %s opens a stored ring with padded names and small weights', async (command) => {
  const ring = Ring.of([...SMALL_WEIGHTS, { id: ' padded', weight: 0.01, allowWhitespace: true }], { weightUnit: 1 });
  for (const path of [file('stored.json', JSON.stringify(ring)), file('stored.bin', ring.toBytes())]) {
    expect(await dsys(`ring ${command} --nodes ${path}`)).toMatchObject({ code: 0, err: '' });
    expect(JSON.parse((await dsys(`ring ownership --json --nodes ${path}`)).out).fingerprint).toBe(ring.fingerprint);
  }
});
