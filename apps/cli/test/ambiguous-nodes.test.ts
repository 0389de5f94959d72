import { Ring } from '@dsys/hashring';
import { expect, test } from 'vitest';
import { dsys } from './dsys.ts';

async function read(list: string): Promise<{ nodes: string[]; err: string }> {
  const { code, out, err } = await dsys('ring nodes --json --nodes -', { stdin: list });
  expect(code, err).toBe(0);
  const { nodes } = JSON.parse(out) as { nodes: { id: string; weight: number }[] };
  return { nodes: nodes.map(({ id, weight }) => `${id} ${weight}`), err };
}

test.each([
  ['Endpoint\na.example:6379\nb.example:6379\n', 'stdin:1: "Endpoint" may be a title or a node'],
  ['ip\n192.0.2.1\n192.0.2.2\n', '"ip" may be a title'],
  ['Servers\nAlpha\nBeta\n', '"Servers" may be a title'],
  ['host_names\nalpha\nbeta\n', '"host_names" may be a title'],
  ['Production\nalpha\nbeta\n', '"Production" may be a title'],
  ['caches\nweb1,2\nweb2,1\n', '"caches" may be a title'],
  ['eu1\na.example\nb.example\n', '"eu1" may be a title'],
  ['Server list\ncache-1\t2\ncache-2\t1\n', 'stdin:1: "Server list" may be a title or a header'],
  ['Server list\ncache-1 2\ncache-2 1\n', '"Server list" may be a title or a header'],
  ['Machine,Role\nalpha,server\nbeta,db\n', 'stdin:2: "alpha,server" may be a node, or a header'],
  ['Machine,Role\nweb1,server\nweb2,db\n', 'stdin:1: this line looks like a header'],
  ['web-a,80\nweb-b,443\n', 'stdin:1: 80 may be the weight of "web-a", or its port'],
  ['web-a 1\nweb-b 11211 2\n', 'stdin:2: 11211 may be the weight'],
  ['2001:db8::1;6379\n', '6379 may be the weight'],
  ['host,Weight (GB)\na,2\n', 'stdin:1: the column "Weight (GB)" may have the weights'],
  ['host,Availability Zone\na,east\n', 'the column "Availability Zone" may have the zones'],
  ['host,redis_port\na,6379\n', 'the column "redis_port" may have the ports'],
  ['id,weight\na,1,5\n', 'stdin:2: "5" is in a column that the header does not name'],
  ['id weight zone\na 1 us east\n', 'stdin:2: "east" is in a column that the header does not name'],
  ['cache-1|2\ncache-2|1\n', 'stdin:1: the id "cache-1|2" has a | in it'],
  ['1,cache-1\n', 'stdin:1: "1,cache-1" may be 2 nodes, or one row of a table'],
  ['cache-1,east,2\n', 'may be 3 nodes, or one row of a table'],
  ['a 1 East\nb 1 east\n', '"East" and "east" look alike, but would be two zones'],
  ['a.example\na.example.\n', 'look alike, but would be two nodes'],
  ['[caches]\ncache[01:08].example\nspare\n', 'stdin:2: "cache[01:08].example" may be one node'],
  ...['web[1-8]', 'web[a:f]', 'web{1..8}', 'web*', '10.0.0.1-8', '10.0.0.0/29'].map((id) => [id, 'a range of nodes']),
])('the ambiguous list %j is refused with its cause and a remedy', async (stdin, message) => {
  const { code, out, err } = await dsys('ring nodes --nodes -', { stdin });
  expect([code, out, err]).toEqual([3, '', expect.stringContaining(message)]);
  expect(err).toMatch(/^dsys: .*\n {6}\S.*\n$/);
});

test.each([
  ['# ip\n192.0.2.1\n', ['192.0.2.1 1']],
  ['ip=1\n192.0.2.1\n', ['ip 1', '192.0.2.1 1']],
  ['host,port\nweb-a,80\n', ['web-a:80 1']],
  ['id,weight\nweb-a,80\n', ['web-a 80']],
  ['host port\nweb-a 80\n', ['web-a:80 1']],
  ['# Server list\na 2\n', ['a 2']],
  ['host,notes,weight\na,"1,5",2\n', ['a 2']],
  ['Name  Notes\na     in use\n', ['a 1']],
  ['["cache[01:08]"]', ['cache[01:08] 1']],
])('the list %j follows a hint, and is read as meant without a warning', async (list, nodes) => {
  expect(await read(list)).toEqual({ nodes, err: '' });
});

test.each([
  'sep=|\r\nname|weight\r\na|2\r\nb|1\r\n',
  '"sep=|"\na|2\nb\n',
  'sep=:\na:2\nb:1\n',
  'sep=\t\na\t2\nb\t1\n',
  'sep=\t\nzone\tname\tweight\n\ta\t2\n\tb\t1\n',
])('the list %j is read with the separator that it declares', async (list) => {
  expect(await read(list)).toEqual({ nodes: ['a 2', 'b 1'], err: '' });
});

test.each([
  ['sep=\na\nb\n', 'stdin:1: "sep=" does not declare one character as the separator'],
  ['sep=;;\na;2\nb;1\n', 'stdin:1: "sep=;;" does not declare one character'],
  ['sep=|\na|2\nsep=|\nb|1\n', 'stdin:3: "sep=|" declares a separator, but is not the first line'],
])('the list %j is refused for its separator', async (stdin, message) => {
  expect(await dsys('ring nodes --nodes -', { stdin })).toMatchObject({
    code: 3,
    err: expect.stringContaining(message),
  });
});

test.each([
  ['sep=;', ','],
  ['sep=,', ';'],
  ['"sep=,"', ','],
  ['"sep=;"', ';'],
  ['"sep=,"', '\t'],
  ['sep=;', '\t'],
])('the cell %j in a row that is padded with %j is skipped above a header', async (cell, separator) => {
  const rows = [
    `${cell}${separator}${separator}`,
    ...['name,weight,zone', 'a,2,east', 'b,1,west'].map((row) => row.replaceAll(',', separator)),
  ];
  expect(await read(rows.join('\r\n'))).toEqual({
    nodes: ['a 2', 'b 1'],
    err: '',
  });
});

test('a node named sep can have a weight', async () => {
  expect((await read('sep=2\nb=1\n')).nodes).toEqual(['sep 2', 'b 1']);
});

test.each([
  'alpha\nbeta\n',
  'node-a\nnode-b\n',
  'Alpha\nBeta\n',
  'servers:\n- localhost\n- 10.0.0.1\n',
  'a 100\nb 256\n',
  'a=80\nb=443\n',
  'a:6379 4096\n[::1]:6379 8192\n',
  '[::1]\n[2001:db8::2]:80\n',
])('the ordinary list %j causes no warning', async (list) => {
  expect((await read(list)).err).toBe('');
});

test.each(['ownership', 'explain key', 'plan --add c', 'compare --a dsys --b dsys'])(
  'ring %s refuses an ambiguous list too',
  async (command) => {
    const { code, err } = await dsys(`ring ${command} --nodes -`, { stdin: 'a[1-3],b' });
    expect([code, err]).toEqual([3, expect.stringContaining('stdin:1: "a[1-3]" may be one node')]);
  },
);

test('ring nodes shows the columns, the line of each node, and what was ignored', async () => {
  const stdin = '[caches]\nServer,Port,Capacity,Zone\n\nweb-a,80,4,east\nweb-b,443,8\n';
  expect((await dsys('ring nodes --nodes -', { stdin })).out.split('\n')).toEqual([
    '2 nodes: a table with host from "Server", port from "Port", zone from "Zone"',
    '',
    '  from     node       weight  zone',
    '  stdin:4  web-a:80        1  east',
    '  stdin:5  web-b:443       1  -',
    '',
    '  ignored: the heading "[caches]" at stdin:1',
    '  ignored: the column "Capacity"',
    '',
  ]);
});

test.each([
  ['a,b=2', { format: 'a comma-separated list of id[=weight]' }],
  ['["a"]', { format: 'a JSON array', nodes: [{ id: 'a', weight: 1, zone: '', from: 'stdin: node 1' }] }],
  ['server a:80;', { format: 'a server group of nginx' }],
  ['name,host,port\na,b,1', { ignored: ['the column "host"', 'the column "port"'], nodes: [{ id: 'a' }] }],
  ['["a", "A"]', { warnings: [{ kind: 'spelling', message: 'stdin: "a" and "A" are two nodes' }] }],
  [JSON.stringify(Ring.of(['a'])), { format: 'a stored ring', nodes: [{ id: 'a', from: 'stdin' }] }],
])('ring nodes --json describes %j', async (stdin, expected) => {
  const { out } = await dsys('ring nodes --json --nodes -', { stdin });
  expect(JSON.parse(out)).toMatchObject({ kind: 'dsys-ring-nodes', version: 1, ...expected });
});

test.each([
  'a 2 east\nb #N/A west\n',
  '- a 2\n- b #DIV/0!\n',
  'host,weight\nb, #REF!, west\n',
  'host\tweight\tzone\nb\t#VALUE!\twest\n',
  'host\track\tweight\nb\t\t#NAME?\n',
  'host\track\tweight\nb\t#N/A\t2\n',
  'weight,host\n#NUM!,b\n2,a\n',
])("the list %j is refused, because a spreadsheet's error value hides a weight", async (list) => {
  const { code, err } = await dsys('ring nodes --nodes -', { stdin: list });
  expect([code === 0, err]).toEqual([false, expect.stringMatching(/stdin:2: the weight .* error value/)]);
});

test.each([
  ['a # N/A\nb #TODO!\n# N/A\n', ['a 1', 'b 1']],
  ['a 2 #N/A\nb=3 #N/A\n', ['a 2', 'b 3']],
  ['host,weight\na,2 #N/A\n', ['a 2']],
  ['host\tweight\track\na\t\t#N/A\nb\t2\t#REF!\n', ['a 1', 'b 2']],
])('in the list %j, a comment hides no weight', async (list, nodes) => {
  expect(await read(list)).toEqual({ nodes, err: '' });
});

test.each([
  ['id,weight\na,1\n#N/A,1\n#REF!,2\n', 3, 'id'],
  ['id;weight\na;1\n#REF!;#REF!\n', 3, 'id'],
  ['id\tweight\na\t1\n#N/A\t2\n', 3, 'id'],
  ['id zone\na east\n#N/A west\n', 3, 'id'],
  ['sep=|\nid|weight\na|1\n#N/A|2\n', 4, 'id'],
  ['rack,host\nr1,a\n#N/A,b\n', 3, 'host'],
  ['rack\tid\nr1\ta\n\t#N/A\n', 3, 'id'],
  ['#NAME?\na\nb\n', 1, 'id'],
  ['a 1\n#VALUE! 2\n', 2, 'id'],
  ['a,b\n#N/A\n', 2, 'id'],
  ['a,#N/A,b\n', 1, 'id'],
  ['"id","weight"\n"#N/A","1"\n', 2, 'id'],
  ['port,host\n80,#REF!\n', 2, 'host'],
  ['host\tport\na\t80\nb\t#N/A\n', 3, 'port'],
  ['id,zone\na,#N/A\n', 2, 'zone'],
  ['id\tzone\na\teast\nb\t#N/A\n', 3, 'zone'],
  ['a 1 east\nb 1 #N/A\n', 2, 'zone'],
])(
  "the list %j is refused, because a spreadsheet's error value in line %i hides the %s",
  async (stdin, line, column) => {
    const { code, err } = await dsys('ring nodes --nodes -', { stdin });
    expect([code, err]).toEqual([3, expect.stringMatching(`stdin:${line}: the ${column} .* error value`)]);
  },
);

test.each([
  'id,weight\n# N/A,1\n# old,2\na,1\n',
  '#REFRESH!\n#old,2\na,1\n',
  'id,weight\n#N/A rows were removed\na,1\n',
  '#N/A means unknown\na\n',
  '#REF!,\nid,weight\na,1\n',
  'id,notes\na,#N/A\n',
])('in the list %j, a comment or an unused cell hides no node', async (list) => {
  expect(await read(list)).toEqual({ nodes: ['a 1'], err: '' });
});

test.each([
  'id;weight\na;1.024\nb;2.048\nc;512\n',
  'weight;id\n"1.024";a\n',
  'b;2\na;1.024\n',
  'id;weight\na;1.024\nb;0,5\nc;0.5\n',
  'id\tweight\na\t1.024\nb\t512\n',
  'b\t2\na\t1.024\n',
  'sep=|\na|1.024\n',
])('the list %j is refused, because a dot may separate thousands', async (stdin) => {
  const { code, err } = await dsys('ring nodes --nodes -', { stdin });
  expect([code, err]).toEqual([3, expect.stringMatching(/stdin:2: .* 1\.024 .* thousands\n.*1\.0240 .* 1024 /)]);
});

test.each([
  ['id;weight\na;0.5\nb;1.25\n', ['a 0.5', 'b 1.25']],
  ['id;weight\na;0.125\nb;1.125\n', ['a 0.125', 'b 1.125']],
  ['id;weight\na;1.0240\nb;2.048\n', ['a 1.024', 'b 2.048']],
  ['id;weight\na;1024\nb;1,5\n', ['a 1024', 'b 1.5']],
  ['id;version\na;1.024\n', ['a 1']],
  ['id,weight\na,1.024\n', ['a 1.024']],
  ['a 1.024\nb=2.048\n', ['a 1.024', 'b 2.048']],
])('in the list %j, no dot can separate thousands', async (list, nodes) => {
  expect(await read(list)).toEqual({ nodes, err: '' });
});

const TABLE = 'name,weight,zone\na,1,east\nb,2,west\n';

test.each([
  ['Servers,,\n,,\n', ',', '"Servers"'],
  ['Server,,\n', ',', '"Server"'],
  ['Host name list\n', ',', '"Host name list"'],
  ['Server list;;\n', ';', '"Server list"'],
  ['Server list;;01.05.2026\n', ';', '"Server list;;01.05.2026"'],
  ['Server list\n', ',', '"Server list"'],
  ['Cache servers in May,,\nExported on,2026-05-01,\n', ',', '"Exported on,2026-05-01"'],
  ['Report: caches; all zones,,\n', ',', '"Report: caches; all zones"'],
  ['"Caches, May"\n', ';', '"Caches, May"'],
  ['sep=;\n;Cache servers;\n;;\n', ';', '"Cache servers"'],
  ['sep=,\t\nCache servers\n', ',', '"Cache servers"'],
  ['"sep=;"\nCache servers\n', ';', '"Cache servers"'],
  ['Cache servers\t\t\n\t\t\n', '\t', '"Cache servers"'],
  ['Cache servers in May\n\n', ' ', '"Cache servers in May"'],
])('the title %j above a header with the separator %j is skipped', async (title, separator, quoted) => {
  const stdin = title + TABLE.replaceAll(',', separator);
  expect(await read(stdin)).toEqual({ nodes: ['a 1', 'b 2'], err: '' });
  expect((await dsys('ring nodes --nodes -', { stdin })).out).toContain(`ignored: the title ${quoted} at`);
});

test.each([
  'name;rack;notes\na;r1;\nb;r2;',
  'name ; rack ; notes\na;r1;\nb;r2;',
  '"name";"rack";"notes"\na;r1;\nb;r2;',
  'Rack no;name;notes\nr1;a;\nr2;b;',
  'Größe;name;notes\nS;a;\nM;b;x',
  ';name;notes\n;a;\n;b;',
])('the title "Server list;;" above the table %j is not read as a line of nginx', async (table) => {
  expect(await read(`Server list;;\n${table}\n`)).toEqual({
    nodes: ['a 1', 'b 1'],
    err: '',
  });
});

test('a title that ends with a colon is not read as a line of nginx', async () => {
  expect((await read('Server list:;;\nname;rack;notes\na;r1;\nb;r2;\n')).nodes).toEqual(['a 1', 'b 1']);
});

test.each([
  ['server\ta;\nserver\tb;\n', ['a 1', 'b 1']],
  ['upstream cache\n{\nserver a;\n}\nlocation / {\nproxy_set_header\tHost\t$host;\n}\n', ['a 1']],
  ['server a;\nserver\tb;\n', ['a 1', 'b 1']],
  ['server a:80;\nleast_conn; server\nb:80;\n', ['a:80 1', 'b:80 1']],
  ['upstream cache {\nserver a;\n}\nlocation / {\ninternal; add_header Vary Accept,Host;\n}\n', ['a 1']],
])('the lines of nginx %j are not read as a table', async (text, nodes) => {
  expect((await read(text)).nodes).toEqual(nodes);
});

test.each(['# Servers,,\n,,\n', ',,\n', 'servers:\n', 'sep=,\n', '; Caches\n[caches]\n'])(
  '%j above a header causes no warning',
  async (text) => {
    expect(await read(text + TABLE)).toEqual({ nodes: ['a 1', 'b 2'], err: '' });
  },
);

test.each([
  [`alpha,,\n${TABLE}`, 'stdin:1: "alpha" is above the header'],
  ['cache-1\nzone,name\neast,a\n', 'stdin:1: "cache-1" is above the header'],
  [`cache-1 2\n${TABLE}`, 'stdin:1: "cache-1 2" is above the header'],
  ['sep=,\nServers,\nweight,name\n1,a\n#N/A,b\n', "stdin:5: the weight can't be read"],
  [`cache-1,cache-2,\n${TABLE}`, 'stdin:1: "cache-1,cache-2" is above the header'],
  [`c,3,east\n${TABLE}`, 'stdin:1: "c,3,east" is above the header'],
  [`Servers,,\ncache-1,,\n${TABLE}`, 'stdin:2: "cache-1" is above the header'],
  [`Servers,,\n${TABLE}c,heavy\n`, 'stdin:5: the weight must be a number'],
  ['Servers,\nweight,name\n1,a\n#N/A,b\n', "stdin:4: the weight can't be read"],
])('the list %j is refused, and the error names the row', async (stdin, message) => {
  const { code, err } = await dsys('ring nodes --nodes -', { stdin });
  expect(code).not.toBe(0);
  expect(err).toContain(message);
});

test.each(['Node list\nname weight\na 2\n', 'Server list\nid\tweight\na\t2\n'])(
  'in %j, a title with the name of a column is skipped above the header',
  async (list) => {
    expect(await read(list)).toEqual({ nodes: ['a 2'], err: '' });
  },
);

test.each([
  ['Server name;Host;Port;Notes\nweb1;a;80;old\nweb2;b;80;\n', ['a:80 1', 'b:80 1']],
  ['Server name; Host; Port;\nServer A; a; 80;\nServer B; b; 80;\n', ['a:80 1', 'b:80 1']],
  ['Server name,Serial no.\na,x1\nb,x2\n', ['a 1', 'b 1']],
  ['Server name;Owner name\nweb1;\nweb2;\n', ['web1 1', 'web2 1']],
  ['Server v1.2;;\nname;weight;\na;1;\nb;2;\n', ['a 1', 'b 2']],
  [`Server list:\n${TABLE}`, ['a 1', 'b 2']],
  ['server a; ntlm;\nhash "$x;$y" consistent;\n', ['a 1']],
])('the whole text of %j decides whether it is a table or a proxy configuration', async (text, nodes) => {
  expect((await read(text)).nodes).toEqual(nodes);
});

test.each([
  ['Server name,Weight\na,2', 'a 2'],
  ['node_name,Port\na,80', 'a:80 1'],
  ['Node ID,Port\na,80', 'a 1'],
  ['IP Address,Port\n10.0.0.1,80', '10.0.0.1:80 1'],
  ['Host name,Notes\na,old', 'a 1'],
  ['IP,ServerName\n10.0.0.1,a', 'a 1'],
  ['Server name,Role\nweb1,server', 'web1 1'],
  ['Servers,\nServer name,Weight\na,2', 'a 2'],
  ['Server name,Host,Port\nweb1,a,80', 'a:80 1'],
])('the table %j has the node %s, with any separator', async (table, node) => {
  for (const separator of ',;\t') {
    expect((await read(table.replaceAll(',', separator))).nodes, separator).toEqual([node]);
  }
});

test.each([
  ['Machine,Capacity\na,1\n', /stdin:1: this line looks like a header.*known names are id, .*host/s],
  ['Machine,Role\nweb1,server\n', /looks like a header/],
  ['Node name,Node weight\na,2\n', /"Node weight" may have the weights/],
  ['NodeId,NodeWeight\na,2\n', /"NodeWeight" may have the weights/],
  ['IPv4 address,Port\n10.0.0.1,80\n', /looks like a header/],
  ['Host name,prod\na,2,east\n', /the header does not name/],
  ['IP address,prod\nname,notes\na,old\n', /may be a node, or a header/],
  ['IP Address\n10.0.0.1\n', /Put # before a title/],
  ['Server list;;\na;1;\nb;2;\n', /"Server list" has a space/],
  ['server a:80;\nid;weight\nb;1\n', /"server a:80" is above the header/],
])('the list %j is refused instead of being read in part', async (stdin, message) => {
  const { code, err } = await dsys('ring nodes --nodes -', { stdin });
  expect([code, err]).toEqual([3, expect.stringMatching(message)]);
});

test.each([
  'server a:80; session_sticky;',
  'server a:80;session_sticky;',
  'server a:80; session_sticky;# old',
  'server a:80;\nhttp2;',
  'server a:80;\nvnswrr; keepalive 32;',
  'server\ta:80; hash "$x;$y" consistent; my-module;',
  'Server a:80; session_sticky;',
])('the fragment %j is read as nginx, whatever its directives are called', async (text) => {
  expect((await read(text)).nodes).toEqual(['a:80 1']);
});

test('a server without a port may share its line with any directive', async () => {
  expect((await read('server a; session_sticky;')).nodes).toEqual(['a 1']);
});

test.each([
  'server list;\nname; notes;\na; old;\n',
  'server name; notes;\na; old;\n',
  'server list;\n"IP address";"notes";\na;old;\n',
  'notes;name\nserver b:80;a\n',
])('the table %j is not read as directives', async (text) => {
  expect((await read(text)).nodes).toEqual(['a 1']);
});

test.each(['server list;\na;2;\n', 'server list;;\nweb1;\nweb2;\n', 'Server list;\nweb1;\nweb2;\n'])(
  'the title of the list %j is refused instead of being read as a server',
  async (stdin) => {
    const { code, err } = await dsys('ring nodes --nodes -', { stdin });
    expect([code, err]).toEqual([3, expect.stringContaining('list" has a space')]);
  },
);

test.each([
  'Servers,,\nname,weight,zone\n',
  'Server list;;\nname;weight;zone\n',
  'Cache servers\nid weight\n',
  'Servers,\nname,notes\n',
  'Servers,\nServer name,Weight\n',
  'name,host,port,weight,zone,notes\n',
  'name,notes\n',
  '"Owner";"Hostname"\r\n',
  'name,,notes\n',
  'host,port,address2\n',
  'id,IPv4\n',
  'Server name,IP address,Notes\n',
  'id\tweight\tnotes\n',
  'id weight notes\n',
  'sep=|\nid|notes\n',
  'name,notes\n,\n',
])('the table %j is refused for having no nodes', async (stdin) => {
  const { code, err } = await dsys('ring nodes --nodes -', { stdin });
  expect([code, err]).toEqual([3, expect.stringContaining('there are no nodes')]);
});

test('a file with only the title of a column is refused', async () => {
  const { code, err } = await dsys('ring nodes --nodes -', { stdin: 'hostname\n' });
  expect([code, err]).toEqual([3, expect.stringContaining('may be the title of the column, or a node')]);
});

test.each(['web1,server', 'alpha,beta', 'weight,zone,alpha'])('the only line %j is a list of nodes', async (line) => {
  expect((await read(`${line}\n`)).nodes).toEqual(line.split(',').map((id) => `${id} 1`));
});
