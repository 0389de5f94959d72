import { Ring } from '@dsys/hashring';
import { twemproxy } from '@dsys/hashring/compat';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { dsys, file } from './dsys.ts';

/** Id, weight and zone of each node, as the command has read them. */
async function nodesOf(list: string): Promise<string[]> {
  const { code, out, err } = await dsys(['ring', 'ownership', '--json', '--nodes', list]);
  expect(code, err).toBe(0);
  const { nodes } = JSON.parse(out) as { nodes: { id: string; weight: number; zone: string }[] };
  const isPartlyZoned = new Set(nodes.map(({ zone }) => zone === '')).size === 2;
  expect(err).toMatch(isPartlyZoned ? /^.* no zone.*\n.*\n$/ : /^$/);
  return nodes.map(({ id, weight, zone }) => `${id} ${weight} ${zone}`.trimEnd());
}

const FLEET = ['cache-1 1 east', 'cache-2 2 west'];
const PLAIN = ['cache-1 1', 'cache-2 2', 'cache-3 1'];

describe('all list syntaxes give the same nodes', () => {
  test.each([
    ['columns by commas', 'cache-1,1,east\ncache-2,2,west\n', FLEET],
    ['with a head', 'id,weight,zone\ncache-1,1,east\ncache-2,2,west\n', FLEET],
    [
      'with the columns in another order, and one that says nothing here',
      'Zone;Owner;ID;Weight\neast;ops;cache-1;1\nwest;;cache-2;2',
      FLEET,
    ],
    ['with quotes, and rows of separators behind it', '"cache-1","1","east"\n"cache-2","2","west"\n,,\n', FLEET],
    ['with semicolons and decimal commas', 'id;weight;zone\ncache-1;1,0;east\ncache-2;2,00;west\n', FLEET],
    ['with the line that tells Excel the separator', 'sep=;\ncache-1;1;east\ncache-2;2;west\n', FLEET],
    ['columns by spaces, with a head', 'node weight zone\ncache-1 1 east\ncache-2 2 west\n', FLEET],
    ['columns by tabs, with remarks', 'cache-1\t1\teast # old\ncache-2\t2\twest\n', FLEET],
    ['all on one line', 'cache-1,cache-2=2,cache-3\n', PLAIN],
    ['as on the command line, but a line each', 'cache-1\ncache-2=2\ncache-3', PLAIN],
    ['a comma or a semicolon behind each', 'cache-1,\ncache-2,2,\ncache-3,\n', PLAIN],
    ['a semicolon behind each, and weights behind =', 'cache-1;\ncache-2=2;\ncache-3;\n', PLAIN],
    ['a semicolon behind each', 'cache-1;\ncache-2;2;\ncache-3;\n', PLAIN],
    ['as a list of YAML or Markdown', '- cache-1\n- cache-2 2\n- cache-3\n', PLAIN],
    ['with the line ends of an old Mac', 'cache-1\rcache-2 2\rcache-3\r', PLAIN],
    [
      'by host and port',
      'host,port,weight\n10.0.0.1,11211,1\n10.0.0.2,11211,3\n',
      ['10.0.0.1:11211 1', '10.0.0.2:11211 3'],
    ],
  ] as const)('%s', async (_, text, wanted) => {
    expect(await nodesOf(file('fleet.txt', text))).toEqual(wanted);
    // The same, pasted between the quotes of `--nodes "$(cat fleet.txt)"`.
    if (/[\r\n]./.test(text)) expect(await nodesOf(text)).toEqual(wanted);
  });
});

describe('the servers of a proxy have the ids that the proxy knows them by', () => {
  test('twemproxy: the address without the weight, or the name', async () => {
    const lines = '192.168.0.9:6380:1\n192.168.0.9:6381:1\n192.168.0.9:6382:1\n192.168.0.9:6383:1\n';
    const path = file('twemproxy.txt', lines);
    const ring = Ring.of(
      ['0', '1', '2', '3'].map((n) => `192.168.0.9:638${n}`),
      { dialect: twemproxy() },
    );
    const { out } = await dsys([
      'ring',
      'explain',
      'C:FMT:DC_ITEM',
      '--json',
      '--dialect',
      'twemproxy',
      '--nodes',
      path,
    ]);
    expect(JSON.parse(out).owner).toBe(ring.owner('C:FMT:DC_ITEM'));
    const pool =
      'beta:\n  listen: 127.0.0.1:22122\n  hash: md5\n  servers:\n   - 10.0.0.1:6380:2 shard-1\n   - /run/b.sock:1\n';
    expect(await nodesOf(file('nutcracker.yml', pool))).toEqual(['shard-1 2', '/run/b.sock 1']);
  });

  test('nginx: the address as the directive has it', async () => {
    const block =
      'upstream cache {\n  hash $request_uri consistent;\n  server 10.0.0.1:8080 weight=5 max_fails=3; # old\n  server b.example;\n}\n';
    expect(await nodesOf(file('upstream.conf', block))).toEqual(['10.0.0.1:8080 5', 'b.example 1']);
  });

  test('HAProxy: the number when there is one, else the name', async () => {
    const backend = 'backend cache\n  balance uri\n  hash-type consistent\n  server web1 10.0.0.1:80 weight 20 check\n';
    expect(await nodesOf(file('haproxy.cfg', `${backend}  server web2 10.0.0.2:80 id 7 check\n`))).toEqual([
      'web1 20',
      '7 1',
    ]);
  });

  test('a server that gets no keys, and a second group, are refused with their line', async () => {
    const refused = async (text: string): Promise<string> =>
      (await dsys(['ring', 'ownership', '--nodes', file('proxy.conf', text)])).err;
    expect(await refused('server a:80;\nserver b:80 down;\n')).toContain('proxy.conf:2: the server is marked "down"');
    expect(await refused('upstream a {\nserver a:80;\n}\nupstream b {\nserver b:80;\n}\n')).toContain(
      'proxy.conf:4: a second group of servers begins',
    );
    expect(await refused('10.0.0.1:6380:1\ncache-2\n')).toContain('proxy.conf:2: the line has no server of a proxy');
  });

  test('an id with numbers behind colons is no line of twemproxy, and "server" may be a node', async () => {
    expect(await nodesOf(file('shards.txt', 'shard:1:2\nserver 2 z1\n'))).toEqual(['server 2 z1', 'shard:1:2 1']);
  });
});

test('rejects ambiguous input with its line, the value and a fix', async () => {
  const cases: readonly (readonly [text: string, message: string, hint: string])[] = [
    ['cache-1,east\ncache-2,west\n', 'odd.txt:1: the weight must be a number, got "east"', 'names the columns'],
    ['1,2,3\n', 'odd.txt:1: "1,2,3" may be 3 nodes, or one row of a table', 'one node per line'],
    ['server\ncache-1\n', 'odd.txt:1: "server" may be the title of the column, or a node', 'Put # before'],
    ['id,wieght\na,2\n', 'odd.txt:1: there is no column "wieght"', 'Did you mean weight?'],
    ["'cache-1'\n", `odd.txt:1: the id "'cache-1'" has a quote in it`, 'as JSON'],
    ['"cache 1",2\n', 'odd.txt:1: the id "cache 1" has a space in it', '["cache 1"]'],
    ['10.0.0.1:80\u200b\n', 'odd.txt:1: the id "10.0.0.1:80\\u{200b}" has a \\u{200b} in it', 'as JSON'],
    ['# fleet\n"cache-1,2\n', 'odd.txt:2: Quote Not Closed', 'A line is'],
    [
      'id,weight\na,1\nb,2\nTotal,3\n',
      'odd.txt:4: "Total" may be the sum of the table',
      'Remove the row if it is a total',
    ],
    ['id,weight,zone\n', 'there are no nodes in it', 'Give at least one'],
    ['```json\n["a"]\n```\n', 'odd.txt:2: JSON begins here, after other text', 'Remove the lines'],
    [
      '--SERVER=10.0.0.1:11211/?2\n',
      'odd.txt:1: the id "--SERVER=10.0.0.1:11211/?2" begins like an option',
      'one node per line',
    ],
    ['tcp://10.0.0.1:11211?weight=1, tcp://10.0.0.2:11211?weight=1\n', 'has a ? in it', 'one node per line'],
    ['a 1 z1 more\n', 'odd.txt:1: a node has at most 3 fields', 'A line is'],
  ];
  for (const [text, message, hint] of cases) {
    const { code, out, err } = await dsys(['ring', 'ownership', '--nodes', file('odd.txt', text)]);
    expect([code, out], text).toEqual([3, '']);
    expect(err).toContain(message);
    expect(err.split('\n')[1]).toContain(hint);
  }
  const latin1 = await dsys([
    'ring',
    'ownership',
    '--nodes',
    file('excel.csv', Buffer.from('a,1,z\xfcrich\n', 'latin1')),
  ]);
  expect(latin1.err).toMatch(/excel\.csv:1: "a,1,zürich" is not in UTF-8\n {6}Save the file as UTF-8/);
});

test('a list with spaces or quotes is not parsed as one node', async () => {
  for (const [list, what] of [
    ['a b c', 'a space'],
    ['a;b', 'a semicolon'],
    ["'a','b'", 'a quote'],
  ])
    expect(await dsys(['ring', 'ownership', '--nodes', list!])).toMatchObject({
      code: 2,
      err: expect.stringContaining(`has ${what} in it`),
    });
  expect(await nodesOf('["a", { "id": "b", "weight": 2 }]')).toEqual(['a 1', 'b 2']);
});

test('IPv6 addresses are not mistaken for JSON', async () => {
  const wanted = ['[::1]:11211 1', '[2001:db8::2]:11211 2'].sort();
  expect((await nodesOf('[::1]:11211,[2001:db8::2]:11211=2')).sort()).toEqual(wanted);
  expect((await nodesOf(file('ipv6.txt', '[::1]:11211\n[2001:db8::2]:11211 2\n'))).sort()).toEqual(wanted);
});

test('garbled text never causes an internal error', async () => {
  const pieces = [
    'a',
    'b-1',
    '1',
    '2.5',
    ',',
    ';',
    '"',
    "'",
    '=',
    ' ',
    '\t',
    '\n',
    '\r',
    '#',
    '-',
    '[',
    '{',
    '}',
    ':',
    '/',
    'server ',
    'id',
    'weight',
    'sep=',
    ':6380:1',
    '\ufeff',
    '\0',
    '\ud83d\udd11',
  ];
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...pieces), { maxLength: 14 }), async (text) => {
      const list = file('garbled', text.join(''));
      const { code, err } = await dsys(['ring', 'ownership', '--points', '1', '--nodes', list]);
      expect([0, 3], err).toContain(code);
      // No shell passes a NUL on.
      const written = text.join('').replaceAll('\0', '');
      const inPlace = await dsys(['ring', 'ownership', '--points', '1', '--nodes', written]);
      expect([0, 2, 3], inPlace.err).toContain(inPlace.code);
    }),
    { numRuns: 200 },
  );
});

test('JSON takes any id, and names a field that is misspelt', async () => {
  const ids = ['a b', 'a,b', '"a"', 'a;'];
  expect((await nodesOf(file('any.json', JSON.stringify(ids)))).sort()).toEqual(ids.map((id) => `${id} 1`).sort());
  const nodes = [
    { id: 'a', owner: 'ops', rack: 4 },
    { id: 'b', wieght: 2 },
  ];
  const { code, err } = await dsys(['ring', 'ownership', '--nodes', file('typo.json', JSON.stringify(nodes))]);
  expect(code).toBe(3);
  expect(err).toMatch(/typo\.json: node 2: there is no field "wieght"\n {6}Did you mean "weight"\?/);
  expect((await dsys(['ring', 'ownership', '--nodes', file('ids.json', '[{"Id":"a"}]')])).err).toContain('it has "Id"');
});

test('rejects too many nodes before building the ring, and suggests a point count', async () => {
  const many = file('many.txt', Array.from({ length: 60_000 }, (_, i) => `node-${i}\n`).join(''));
  const refused = await dsys(['ring', 'ownership', '--nodes', many]);
  expect(refused).toMatchObject({ code: 3, out: '' });
  expect(refused.err).toContain('60,000 nodes have 30,720,000 points');
  expect(refused.err).toContain('--points 139');
  // Made one by one, these points would not even fit the set in which twemproxy's ties are looked up.
  expect((await dsys(['ring', 'ownership', '--dialect', 'twemproxy', '--nodes', many])).err).toContain(
    '60,000 nodes have',
  );
});

test('rejects a weight whose comma may separate thousands', async () => {
  const nodes = file('thousands.csv', 'id;weight\na;1\nb;1,500\n');
  expect(await dsys(['ring', 'ownership', '--nodes', nodes])).toMatchObject({
    code: 3,
    err: expect.stringContaining('the weight must be a number, got "1,500"'),
  });
});
