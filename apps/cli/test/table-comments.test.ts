import { expect, test } from 'vitest';
import { dsys } from './dsys.ts';

const read = (stdin: string) => dsys('ring nodes --json --nodes -', { stdin });

test.each([
  ['id,location,weight,zone\na,rack #3,2,east\n', 2, 'rack #3', 'weight'],
  ['id,location,weight\na,rack # 3,2\n', 2, 'rack # 3', 'weight'],
  ['id, location, weight\na, #3, 2\n', 2, '#3', 'weight'],
  ['id;location;weight;zone\na;rack #3;;east\n', 2, 'rack #3', 'zone'],
  ['id\track\tweight\na\t#3\t2\n', 2, '#3', 'weight'],
  ['id\track\tweight\na\t#\t2\n', 2, '#', 'weight'],
  ['rack\tid\nrow 1 #3\ta\n', 2, 'row 1 #3', 'id'],
  ['sep=|\nid|rack|weight\na|rack #3|2\n', 3, 'rack #3', 'weight'],
  ['id weight zone\na 2 #3\n', 2, '#3', 'zone'],
  ['id\tweight\tzone\na\t\t2\t#3\n', 2, '#3', 'zone'],
  ['id,zone\na,rack #3\nb,rack #4\n', 2, 'rack #3', 'zone'],
  ['weight,id\n2,web #3\n', 2, 'web #3', 'id'],
  ['id,weight,zone\na,2 # old,east\n', 2, '2 # old', 'zone'],
  ['server,rack,port\na,rack #3,80\n', 2, 'rack #3', 'port'],
  ['Our servers,,\nid,rack,weight\na,rack #3,2\n', 3, 'rack #3', 'weight'],
  ['id,notes,weight\na,"first\nrack #3",2\n', 3, 'rack #3', 'id'],
  ['id,notes,weight\na,"first\nlast",2\nb,rack #3,2\n', 4, 'rack #3', 'weight'],
  ['rack,id\n7,a\n#3,b\n', 3, '#3', 'id'],
  ['rack,id\n#3,a\n#4,b\n', 2, '#3', 'id'],
  ['rack,id\n7,a\n# 3,b\n', 3, '# 3', 'id'],
  ['notes\track\tid\nx\t7\ta\n\t#3\tb\n', 3, '#3', 'id'],
  ['id,weight\na,1\n#3,2\n', 3, '#3', 'id'],
  ['id,weight\na,1\n#3\n', 3, '#3', 'id'],
  ['id,weight\na,1\n#3 spare,2\n', 3, '#3 spare', 'id'],
  ['rack id weight\n7 a 1\n#3 b 2\n', 3, '#3', 'id'],
  ['#,id,weight\n1,a,2\n', 1, '#', 'names of columns'],
  ['id,Rack #,weight\na,3,2\n', 1, 'Rack #', 'names of columns'],
  ['id\tRack #3\tweight\na\t8\t2\n', 1, 'Rack #3', 'names of columns'],
  ['id rack #cpus weight\na 3 8 2\n', 1, '#cpus', 'names of columns'],
  ['id\t# of cores\tweight\na\t8\t2\n', 1, '# of cores', 'names of columns'],
])('the table %j is refused, because the # in line %i may be part of a cell', async (table, line, cell, hidden) => {
  const { code, err } = await read(table);
  expect(code).toBe(3);
  expect(err).toContain(
    `:${line}: the # in "${cell}" may be part of a cell, or begin a comment and hide the ${hidden}\n`,
  );
});

test.each([
  'id,location,weight,zone\na,"rack #3",2,east\n',
  'id,location,weight,zone\na,#3,2,east\n',
  'rack\tid\tweight\tzone\n"#3"\ta\t2\teast\n',
  '"#",id,weight,zone\n1,a,2,east\n',
  'id,weight,zone,notes\na,2,east,rack #3\n',
  'id,zone,weight\na,east,2 # old, but fast\n',
  'id,weight,zone # of the caches\na,2,east\n',
  'id\tweight\tzone\n# the old one\na\t2\teast\t# old\n',
  'id weight zone\n# the old one\na 2 east # old\n',
  '#fleet\nid,weight,zone\n# b,1,west\n#\n#-----\n## the old ones, in the east\na,2,east\n',
  '# id,weight,zone\n#b,1,west\na,2,east #3\n',
  '#\tid\tweight\tzone\na\t2\teast\n',
  'id weight zone # the port is 80\na 2 east\n',
  'id,notes,weight,zone\na,"first\nrack #3\n#4\nlast",2,east\n',
  '#b 1 west\na 2 east # server, name\n',
])('the list %j has one node, with its weight and zone', async (list) => {
  const { out, err } = await read(list);
  expect(err).toBe('');
  expect(JSON.parse(out).nodes).toMatchObject([{ id: 'a', weight: 2, zone: 'east' }]);
});

test('the hint for an ID with a space is not masked like a connection string', async () => {
  const { err } = await read('id,weight\nc d,3\n');
  expect(err).toContain('Write one node per line, or a list such as a=2,b,c. Put # before a title.');
});
