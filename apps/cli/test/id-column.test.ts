import { expect, test } from 'vitest';
import { dsys } from './dsys.ts';

async function read(list: string): Promise<{ nodes: string[]; err: string }> {
  const { code, out, err } = await dsys('ring nodes --json --nodes -', { stdin: list });
  expect(code, err).toBe(0);
  const { nodes } = JSON.parse(out) as { nodes: { id: string; weight: number }[] };
  return { nodes: nodes.map(({ id, weight }) => `${id} ${weight}`), err };
}

async function refusalOf(stdin: string, command = 'nodes'): Promise<string> {
  const { code, out, err } = await dsys(`ring ${command} --nodes -`, { stdin });
  expect([code, out]).toEqual([3, '']);
  return err;
}

test.each([
  ['Host name', 'Host name  Port\nweb1  6379\n', 'web1:6379 1'],
  ['Server name', 'Server name  Weight\nweb1  2\n', 'web1 2'],
  ['Server address', 'Server address  Weight\nweb1  2\n', 'web1 2'],
  ['Host name', 'Host name  Notes\nweb1  in use\n', 'web1 1'],
  ['Owner name', 'Host  Owner name\nweb1  Ann Lee\n', 'web1 1'],
])('the title %j in %j is refused until its second word is removed', async (title, list, node) => {
  const err = await refusalOf(list);
  expect(err).toContain(`stdin:1: "${title}" may be the title of one column, or of two`);
  expect(err).toContain('remove its second word');

  expect(await read(list.replace(title, title.split(' ')[0]!))).toEqual({ nodes: [node], err: '' });
});

test('two titles that may be one are refused until commas separate them', async () => {
  const list = 'host name weight\n10.0.0.1 web1 2\n';
  expect(await refusalOf(list)).toContain('with commas');
  expect(await read(list.replaceAll(' ', ','))).toEqual({ nodes: ['web1 2'], err: '' });
});

test.each([
  ['NAME  IP  NODE\nother  10.1.0.4  chosen\n', 'NODE', 'NAME'],
  ['server,name\nchosen,other\n', 'server', 'name'],
  ['node,id\nchosen,other\n', 'node', 'id'],
  ['node;server\nchosen;other\n', 'node', 'server'],
  ['hostname\taddress\nchosen\tother\n', 'hostname', 'address'],
  ['Host name,IP\nchosen,other\n', 'Host name', 'IP'],
])('the table %j is refused until %s or %s is renamed', async (list, chosen, other) => {
  const err = await refusalOf(list);
  expect(err).toContain('stdin:1: the IDs may be in the column');
  for (const title of [chosen, other]) expect(err).toContain(`"${title}"`);
  expect(err).toContain('for example to "notes"');

  expect(await read(list.replace(other, 'notes'))).toEqual({ nodes: ['chosen 1'], err: '' });
  expect(await read(list.replace(chosen, 'notes'))).toEqual({ nodes: ['other 1'], err: '' });
});

test.each(['nodes', 'ownership', 'explain key', 'plan --add c', 'compare --a dsys --b dsys'])(
  'ring %s refuses two possible ID columns',
  async (command) => {
    expect(await refusalOf('NAME NODE\na box-a\nb box-b\n', command)).toContain('"NAME" or "NODE"');
  },
);

test.each([
  'id,name,node\na,b,c\n',
  'name,host,port\na,b,80\n',
  'name,server,port\na,b,80\n',
  'name host port\na b 80\n',
  'name host port zone\na b 80\n',
  'host   name\nb      a\n',
  'Server name,Weight\na,1\n',
  'Server name\na\n',
  'id weight zone\na 1\n',
])('the header of %j determines the ID column, and causes no warning', async (list) => {
  expect(await read(list)).toEqual({ nodes: ['a 1'], err: '' });
});

test('a duplicate in one of two possible ID columns does not draw the advice to remove the row', async () => {
  expect(await refusalOf('NAME,NODE\npod-a,m1\npod-b,m1\n')).toMatch(/"NAME" or "NODE".*rename/s);
});
