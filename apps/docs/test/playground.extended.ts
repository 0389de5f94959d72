import { describe, expect, test } from 'vitest';
import { COST_ROWS } from '../demos/playground/costs.ts';
import { type Action, linkOf, PROTOCOLS } from '../demos/playground/model.ts';
import { narrate } from '../demos/playground/narration.ts';
import { checksumOf } from '../demos/playground/worker/definition.ts';
import { fragmentOf, readFragment } from '../runner/link.ts';
import { call, define, play, preset } from './playground-session.ts';

const add = call('add', '1');

describe.each([
  ['Raft', ['AppendEntries', 'AppendEntriesResult']],
  ['Multi-Paxos', ['Accept', 'Accepted']],
  ['PBFT', ['PrePrepare', 'Prepare', 'Commit']],
] as const)('the playground on %s', (protocol, phases) => {
  const ids = PROTOCOLS[protocol].members;

  test('a call shows the protocol’s messages, and a member that is cut off lags and catches up', async () => {
    const act = await play(preset('Counter'), protocol);
    const { sent, calls, members } = await act(add);
    expect(sent.map(({ name }) => name)).toEqual(expect.arrayContaining(['Request', ...phases, 'Reply']));
    expect(calls[0]!.cost!.messages).toBe(sent.length);
    const index = members.findIndex(({ isLeader }) => isLeader);
    const cuts = ids.toSpliced(index, 1).map((id): Action => ({ type: 'toggle-link', link: linkOf(id, ids[index]!) }));
    const cut = await act(...cuts, add);
    expect(cut.result).toBe('2');
    expect(cut.members[index]).toMatchObject({ state: '{ count: 1 }', agreement: 'behind' });
    expect((await act(...cuts)).states).toEqual(ids.map(() => '{ count: 2 }'));
  });

  test('every page view counts once after all members have crashed, and one again during its restart', async () => {
    const act = await play(preset('Page-views'), protocol);
    await act(call('merge', "collect('a')"));
    const down = await act(...ids.map((id): Action => ({ type: 'crash', id })), { type: 'restart', id: 'n1' });
    expect(narrate(down, protocol)).toContain('No quorum');
    const { states, steps, log } = await act(
      { type: 'crash', id: 'n1' },
      call('merge', "collect('b')"),
      ...ids.map((id): Action => ({ type: 'restart', id })),
      call('merge', "collect('c')"),
    );
    expect(states).toEqual(ids.map(() => expect.stringContaining('views: 2000')));
    expect(steps.flatMap(({ members }) => members.map(({ agreement }) => agreement))).not.toContain('differs');
    expect(log).toEqual([]);
  });

  test('the lottery diverges after its trials, unless it follows the advice in its comment', async () => {
    const late = preset('Buggy-lottery').replace('draw(state) {', '$& if (state.winner < 3) return ++state.winner;');
    const buggy = await play(late, protocol);
    for (let draws = 0; draws < 3; draws++) await buggy(call('draw'));
    const advice = narrate(await buggy(call('draw')), protocol);
    expect(advice).toContain('diverged');
    expect(advice.includes('stop serving')).toBe(protocol !== 'PBFT');
    expect((await buggy(call('draw'))).calls.at(-1)).toMatchObject({
      outcome: 'failed',
      result: expect.stringContaining(protocol === 'PBFT' ? 'OutcomeUnknown' : 'diverged'),
    });
    const fixed = await play(
      preset('Buggy-lottery').replace('crypto.getRandomValues(ticket)[0]!', 'Math.random()'),
      protocol,
    );
    const { states, result } = await fixed(call('draw'));
    expect(states).toEqual(ids.map(() => expect.stringContaining(`winner: ${result}`)));
  });

  test('a query that sorts the state gets its result, and changes nothing', async () => {
    const act = await play(
      'export default { state: [3, 1], commands: { add: (s, n) => s.push(n) }, queries: { top: (s) => s.sort() } };',
      protocol,
    );
    expect((await act(call('top', '', true))).result).toBe('[ 1, 3 ]');
    expect((await act(add)).states).toEqual(ids.map(() => '[ 3, 1, 1 ]'));
  });

  test('a command that reads the clock gets one time on all members, or fails on PBFT', async () => {
    const act = await play('export default { state: [], commands: { stamp: (s) => s.push(new Date()) } };', protocol);
    const { calls, states } = await act(call('stamp'));
    expect(calls[0]!.outcome).toBe(protocol === 'PBFT' ? 'failed' : 'returned');
    expect(new Set(states).size).toBe(1);
  });

  test('a failover changes only its own row of the cost table', async () => {
    const act = await play(preset('Counter'), protocol);
    const column = ({ calls }) => Object.values(COST_ROWS).map((row) => row(calls));
    const normal = await act(add);
    const failover = await act({ type: 'crash', id: normal.members.find(({ isLeader }) => isLeader)!.id }, add);
    expect(column(normal).at(-1)).toBe('–');
    expect(column(failover)).toEqual(column(normal).with(-1, expect.stringMatching(/\d ms/)));
  });

  test('a command that throws and invalid arguments fail only their own call, and change nothing', async () => {
    const act = await play(preset('Bank'), protocol);
    expect((await act(call('pay', "'ana', 'bo', 101"))).result).toContain('ana has only 100');
    for (const args of ['ana, bo, 1', "'ana"])
      expect((await act(call('pay', args))).result).toContain('must be JavaScript');
    expect((await act(call('balance', "'bo'", true))).result).toBe('50');
  });

  test('the narration reports a command that returns a new state, and a failed call', async () => {
    const act = await play(
      'export default { state: { n: 0 }, commands: { add: (s, n) => ({ ...s, n: s.n + n }) } };',
      protocol,
    );
    expect(narrate(await act(add), protocol)).toMatch(/returned a changed copy of its state[^.]*\. The log/);
    expect(narrate(await act(call('add', 'one')), protocol)).toContain('The call failed');
  });
});

test('the narration names the link that keeps a member from starting', async () => {
  const act = await play(preset('Counter'), 'Multi-Paxos');
  const { members } = await act(add);
  const { id } = members.find(({ isLeader }) => !isLeader)!;
  const link = linkOf(id, members.find(({ isLeader }) => isLeader)!.id);
  const cut = await act({ type: 'crash', id }, { type: 'toggle-link', link }, { type: 'restart', id });
  expect(narrate(cut, 'Multi-Paxos')).toContain(`Restore the link ${link}`);
  expect((await act({ type: 'toggle-link', link })).members.map(({ status }) => status)).toEqual(['up', 'up', 'up']);
});

test('the narration explains why an idle PBFT cluster does not replace its primary', async () => {
  const act = await play(preset('Counter'), 'PBFT');
  expect(narrate(await act({ type: 'crash', id: 'n1' }), 'PBFT')).toContain('only when a call is stuck');
  expect((await act(add)).members.some(({ isLeader }) => isLeader)).toBe(true);
});

test('an import of a missing value fails with its name, but types and namespaces are not checked', async () => {
  const using = (names: string, use: string) =>
    define(`import ${names} from '@dsys/hashring';\n${use};\n${preset('Counter')}`);
  await expect(using('{ Rng as R }', '() => R.of([])')).rejects.toThrow("'@dsys/hashring' has no export named 'Rng'");
  await expect(using('Ring', 'Ring.of([])')).rejects.toThrow('in braces');
  await expect(using('{ Ring, Shape }', 'const ring: Shape = Ring')).resolves.toBeDefined();
  await expect(using('* as all', 'all.missing')).resolves.toBeDefined();
});

test('a PBFT client ignores one liar, and is deceived by a majority of liars', async () => {
  const act = await play(preset('Counter'), 'PBFT');
  await act({ type: 'toggle-lying', id: 'n1' });
  expect((await act(add)).result).toBe('1');
  await act({ type: 'toggle-lying', id: 'n2' }, { type: 'toggle-lying', id: 'n3' });
  expect((await act(add)).result).toBe("'a lie'");
});

test.each(PROTOCOLS.PBFT.members)('the lie of %s is shown, at once or after following the advice', async (id) => {
  const act = await play(preset('Counter'), 'PBFT');
  expect(narrate(await act({ type: 'toggle-lying', id }), 'PBFT')).not.toContain('replied');
  let view = await act(add);
  const advised = /crash (n\d)/.exec(narrate(view, 'PBFT'))?.[1];
  if (advised) view = await act({ type: 'crash', id: advised }, add);
  expect(view.sent).toContainEqual(expect.objectContaining({ from: id, to: 'client' }));
  expect(narrate(view, 'PBFT')).toContain(`${id} replied 'a lie'`);
});

test('code runs in strict mode, without a top-level this', async () => {
  await expect(define('undeclared = 1;')).rejects.toThrow(ReferenceError);
  await expect(define('(() => this.now)();')).rejects.toThrow("reading 'now'");
});

test('a definition lists its parameters and examples, and must be exported', async () => {
  const [pay] = (await define(preset('Bank'))).operations;
  expect(pay).toEqual({ name: 'pay', isQuery: false, parameters: 'from, to, sum', example: "'ana', 'bo', 30" });
  await expect(define('const service = {};')).rejects.toThrow('export default defineService');
});

test('states with the same contents have the same checksum, whichever objects they share', () => {
  const shared = { n: 1 };
  expect(checksumOf([shared, shared])).toBe(checksumOf([{ n: 1 }, { n: 1 }]));
  expect(checksumOf(new Map([[1, new Date(1)]]))).not.toBe(checksumOf(new Map([[1, new Date(2)]])));
});

test('a link keeps any text, and loses its last field if it was cut short', () => {
  const shared = { blocks: ['é 😀 ???>>>\n', ''], fields: { block: 'Bank', protocol: 'PBFT' } };
  const fragment = fragmentOf(shared);
  expect(readFragment(fragment)).toEqual(shared);
  for (let end = 0; end < fragment.length; end++) {
    expect(readFragment(fragment.slice(0, end))?.fields.protocol).not.toBe('PBFT');
  }
  expect(readFragment('#code=YQ&protocol=Raft')).toEqual({ blocks: ['a'], fields: { protocol: 'Raft' } });
  expect(readFragment('#code=_w&protocol=Raft')).toBeNull();
});
