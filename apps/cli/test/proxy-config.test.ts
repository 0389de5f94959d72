/** `dsys ring` follows each placement setting of a proxy's configuration, or names the setting that it cannot follow. */
import { Ring, type RingDialect, type RingNode } from '@dsys/hashring';
import { haproxy, nginx, twemproxy } from '@dsys/hashring/compat';
import { describe, expect, test } from 'vitest';
import { dsys, file } from './dsys.ts';

const KEYS = Array.from({ length: 60 }, (_, i) => `user:{${i * 7919}}:(${i}):cart`);

async function explain(text: string, ...options: string[]) {
  const { code, out, err } = await dsys([
    'ring',
    'explain',
    ...KEYS,
    '--json',
    '--nodes',
    file('proxy.conf', text),
    ...options,
  ]);
  const owners = out.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line).owner as string]));
  return { code, owners, err };
}

function placed(nodes: readonly RingNode[], dialect?: RingDialect, err: unknown = '') {
  const ring = Ring.of(nodes, { dialect });
  return { code: 0, owners: KEYS.map((key) => ring.explain(key).owner).map(idOf), err };
}
const idOf = (node: RingNode): string => (typeof node === 'string' ? node : node.id);

const pool = (...settings: string[]): string =>
  ['carts:', ...settings, 'servers:', '- 10.0.0.1:6379:1 a', '- "10.0.0.2:6379:1 b" # new', '- 10.0.0.3:6379:1 c'].join(
    '\n  ',
  );
const upstream = (...directives: string[]): string =>
  `upstream u {\n${directives.join('\n')}\nserver a:80;\nserver b:80;\n}`;
const backend = (...settings: string[]): string =>
  ['backend u', ...settings, 'server a 10.0.0.1:80', 'server b 10.0.0.2:80', 'server c 10.0.0.3:80'].join('\n  ');
const HASHED = ['balance uri', 'hash-type consistent'];
const ABC = ['a', 'b', 'c'];

describe('the settings are followed', () => {
  test.each<[string, string, string, readonly RingNode[], RingDialect]>([
    ['the defaults of a pool', 'twemproxy', pool('redis: true'), ABC, twemproxy()],
    [
      'hash and hash_tag',
      'twemproxy',
      pool('hash: murmur', 'hash_tag: "{}" # tags', 'distribution: ketama'),
      ABC,
      twemproxy({ hash: 'murmur', hashTag: '{}' }),
    ],
    [
      'a hash_tag of parentheses',
      'twemproxy',
      pool("hash: 'md5'", "hash_tag: '()'"),
      ABC,
      twemproxy({ hash: 'md5', hashTag: '()' }),
    ],
    [
      'the last method of an upstream',
      'nginx',
      upstream('least_conn;', 'hash "$a;$b" consistent;'),
      ['a:80', 'b:80'],
      nginx(),
    ],
    [
      'directives that share a line, or span two',
      'nginx',
      'http { server { listen 80; } upstream u {\nhash $uri consistent; server a:80; server b:80\nweight=3; } }',
      ['a:80', { id: 'b:80', weight: 3 }],
      nginx(),
    ],
    [
      'hash-type with a function',
      'haproxy',
      backend('balance uri', 'hash-type consistent wt6'),
      ABC,
      haproxy({ hash: 'wt6', ids: 'listed' }),
    ],
    [
      'the latest defaults section',
      'haproxy',
      `global\ndefaults\n default-server weight 9\ndefaults\n balance hdr(x)\n hash-type consistent djb2 avalanche\npeers p\n server p 10.0.0.9:1\n${backend()}`,
      ABC,
      haproxy({ hash: 'djb2', avalanche: true, ids: 'listed' }),
    ],
    [
      'a named defaults section',
      'haproxy',
      `defaults x\n balance uri\ndefaults y from x\n hash-type consistent crc32\ndefaults z\n${backend().replace('backend u', 'backend u from y')}`,
      ABC,
      haproxy({ hash: 'crc32', ids: 'listed' }),
    ],
    [
      'default-server, for the servers after it',
      'haproxy',
      backend(
        ...HASHED,
        'server x x:80',
        'default-server weight 5',
        'default-server check',
        'server y y:80 weight 2 cookie backup',
      ),
      ['x', { id: 'y', weight: 2 }, ...ABC.map((id) => ({ id, weight: 5 }))],
      haproxy({ ids: 'listed' }),
    ],
    [
      'inactive servers, which keep their numbers',
      'haproxy',
      backend(...HASHED, 'server x x:80 backup', 'server y y:80 disabled', 'server z z:80 weight 0'),
      ABC,
      haproxy({ ids: { a: 4, b: 5, c: 6 } }),
    ],
    [
      'id on some servers',
      'haproxy',
      backend(...HASHED, 'server x x:80 id 3'),
      ['3', ...ABC],
      haproxy({ ids: { 3: 3, a: 2, b: 4, c: 5 } }),
    ],
  ])('%s', async (_, program, text, nodes, dialect) => {
    expect(await explain(text)).toEqual(placed(nodes, dialect));
    expect(await explain(text, '--dialect', program)).toEqual(placed(nodes, dialect));
  });
});

test.each([
  ['twemproxy', pool('distribution: modula'), ':2: "distribution: modula" does not use a ring'],
  ['twemproxy', pool('distribution: random'), ':2: "distribution: random" does not hash keys'],
  ['twemproxy', pool('hash: md6'), ':2: "hash: md6" is not supported'],
  ['twemproxy', pool('hash_tag: "{"'), 'two ASCII characters'],
  ['twemproxy', pool('hash: md5', 'hash: murmur'), ':3: "hash: murmur" sets hash a second time'],
  ['twemproxy', `${pool()}\n  - 10.0.0.4:11211:1 d:11211`, 'cannot be distinguished from an address'],
  ['nginx', upstream('hash $uri;'), ':2: "hash $uri" lacks "consistent"'],
  ['nginx', upstream(), ':1: "upstream u" has no hash directive'],
  ['nginx', upstream('hash $uri consistent;', 'ip_hash;'), ':3: "ip_hash" does not use a ring'],
  ['nginx', upstream('hash $uri consistent;', 'include more.conf;'), ':3: "include more.conf" may add servers'],
  ['nginx', upstream('hash $uri consistent;', 'server c service=http resolve;'), 'from DNS'],
  ['haproxy', backend('balance uri'), 'lacks "hash-type consistent"'],
  ['haproxy', backend('balance uri', 'hash-type map-based'), ':3: "hash-type map-based" is not supported'],
  ['haproxy', backend('balance uri', 'hash-type consistent none'), '"hash-type consistent none" is not supported'],
  ['haproxy', backend('balance source', 'hash-type consistent'), ':2: "balance source"'],
  ['haproxy', backend('balance hdr(host) use_domain_only', 'hash-type consistent'), 'only a part of each host name'],
  ['haproxy', backend('balance leastconn', 'hash-type consistent'), '"balance leastconn" does not hash keys'],
  ['haproxy', `defaults\n${backend('hash-type consistent')}`, 'has no balance setting'],
  ['haproxy', backend(...HASHED, 'default-server hash-key addr'), '"hash-key addr" is not supported'],
  ['haproxy', backend(...HASHED, 'server-template s 3 s.example:80'), ':4: "server-template s 3'],
  ['haproxy', backend(...HASHED, 'default-server weight "$W"'), ':4: weight must be an integer, got "$W"'],
  ['haproxy', backend(...HASHED, '.if defined(X)'), ':4: ".if defined(X)"'],
  ['haproxy', `${backend(...HASHED)}\n${backend()}`, ':7: a second group of servers begins'],
])('%s: a setting that cannot be followed is refused by name (%#)', async (program, text, message) => {
  expect(await explain(text, '--dialect', program)).toEqual({
    code: 3,
    owners: [],
    err: expect.stringContaining(message),
  });
});

test.each([
  [pool('hashtag: "{}"'), '"hashtag" is not a setting'],
  [upstream('hash $uri consistent;', 'sticky cookie c;'), '"sticky cookie c" overrides the hash'],
  [backend(...HASHED, 'hash-balance-factor 150'), '"hash-balance-factor 150" makes HAProxy skip'],
  [backend('hash-type consistent'), 'assuming that a defaults section'],
])('a setting that affects only some requests causes a warning (%#)', async (text, warning) => {
  expect(await explain(text)).toMatchObject({ code: 0, err: expect.stringContaining(warning) });
});

test.each([
  ['depth 1', '/ID/a/b?c', '/ID'],
  ['depth 2', '/a/ID/b', '/a/ID'],
  ['depth 3', '/ID/?a/b/c', '/ID/'],
  ['whole depth 2', '/ID?a/b/c', '/ID?a/b'],
  ['len 5', '/\u00e9IDabc', '/\u00e9ID'],
  ['path-only len 3 depth 2', 'http://host/ID/a', '/ID'],
])('balance uri %s hashes %s as %s', async (settings, uri, part) => {
  const numbered = (text: string) => Array.from({ length: 30 }, (_, i) => text.replace('ID', `${10 + i}`));
  const nodes = file('proxy.conf', backend(`balance uri ${settings}`, 'hash-type consistent'));
  const { out, err } = await dsys(['ring', 'explain', ...numbered(uri), '--json', '--nodes', nodes]);

  const ring = Ring.of(ABC, { dialect: haproxy({ ids: 'listed' }) });
  const owners = out.match(/.+/g)!.map((line) => JSON.parse(line).owner);
  expect([owners, err]).toEqual([numbered(part).map((key) => ring.owner(key)), '']);
});

test('--down is a usage error on the ring of twemproxy, which does not fail over', async () => {
  expect(await explain(pool(), '--down', 'a')).toMatchObject({ code: 2, err: expect.stringContaining('--remove') });
  expect(await explain(pool(), '--down', 'a', '--dialect', 'dsys')).toMatchObject({ code: 0 });
});

test('an option that contradicts the file takes precedence, and is reported', async () => {
  const reported = (text: string) => expect.stringContaining(`contradicts the configuration, which ${text}`);
  const murmur = pool('hash: murmur', 'hash_tag: "{}"');
  expect(await explain(murmur, '--dialect', 'twemproxy:md5')).toEqual(
    placed(ABC, twemproxy({ hash: 'md5', hashTag: '{}' }), reported('has twemproxy(murmur,tag={})')),
  );
  expect(await explain(murmur, '--dialect', 'twemproxy:murmur,{}')).toMatchObject({ code: 0, err: '' });
  expect(await explain(murmur, '--dialect', 'nginx')).toEqual(placed(ABC, nginx(), reported('is for twemproxy')));
  expect(await explain(murmur, '--points', '512')).toEqual(placed(ABC, undefined, reported('is for twemproxy')));
  expect((await explain(murmur, '--strategy', 'jump')).err).toEqual(reported('is for twemproxy'));
  expect((await explain(backend(...HASHED), '--dialect', 'haproxy:crc32')).err).toEqual(reported('has hash-type'));
  expect((await explain(backend(...HASHED, 'server x x:80 id 9'), '--dialect', 'haproxy:listed')).err).toEqual(
    reported('has other server numbers'),
  );
});

test('server lines alone, and a proxy that does not hash, are only a list of nodes', async () => {
  const lines = '10.0.0.1:6379:1 a\n10.0.0.2:6379:1 b';
  expect(await explain(lines)).toEqual(placed(['a', 'b']));
  expect(await explain(lines, '--dialect', 'twemproxy:md5')).toEqual(placed(['a', 'b'], twemproxy({ hash: 'md5' })));
  expect(await explain(upstream())).toEqual(
    placed(['a:80', 'b:80'], undefined, expect.stringContaining('round robin')),
  );
  expect((await explain(upstream('hash $uri;'))).code).toBe(3);
  expect((await explain(upstream('hash $uri;'), '--dialect', 'dsys')).code).toBe(0);
});

test('plan and compare follow the settings too', async () => {
  const json = async (...args: string[]) => JSON.parse((await dsys(['ring', ...args, '--json'])).out);
  const murmur = file('murmur.yml', pool('hash: murmur'));
  const moved = async (...args: string[]): Promise<number> => (await json('plan', ...args)).summary.moved;
  expect(await moved('--nodes', murmur, '--after', 'a,b,c')).toBe(0);
  expect((await json('compare', '--a', 'twemproxy', '--b', 'twemproxy:murmur', '--nodes', murmur)).moved).toBe(0);

  // Removing a server renumbers the servers after it.
  const withBackup = file('haproxy.cfg', backend(...HASHED, 'server x x:80 backup'));
  const edited = file('edited.cfg', backend(...HASHED, 'server x x:80 backup').replace(/ *server a.*\n/, ''));
  expect(await moved('--nodes', withBackup, '--remove', 'a')).toBe(
    await moved('--nodes', withBackup, '--after', edited),
  );

  const rehashed = await dsys(['ring', 'plan', '--nodes', murmur, '--after', file('md5.yml', pool('hash: md5'))]);
  expect(rehashed).toMatchObject({ code: 2, err: expect.stringContaining('from twemproxy(murmur) to twemproxy(md5)') });
});

test.each([
  ['balance uri', 'http://host/N'],
  ['balance uri whole', 'http://host/N?page=2'],
  ['balance uri path-only', '/N'],
])('with "%s", HAProxy hashes %s', async (balance, hashed) => {
  const numbered = (uri: string): string[] => KEYS.map((_, i) => uri.replace('N', String(i)));
  const nodes = file('uri.conf', backend(balance, 'hash-type consistent'));
  const { out } = await dsys(['ring', 'explain', ...numbered('http://host/N?page=2'), '--json', '--nodes', nodes]);
  const owners = out
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line).owner);
  expect(owners).toEqual(Ring.of(ABC, { dialect: haproxy({ ids: 'listed' }) }).ownerMany(numbered(hashed)));
});
