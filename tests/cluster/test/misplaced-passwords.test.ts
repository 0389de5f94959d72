/** An address with a password, passed where a service expects something else, does not appear in the error. */

import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { defineService } from '@dsys/core/service';
import { openKv } from '@dsys/kv';
import { connectKv } from '@dsys/kv/etcd-client';
import { openQuorum } from '@dsys/quorum/service';
import { connect, replicate } from '@dsys/raft/service';
import { openTcp } from '@dsys/transport/tcp';
import { afterAll, expect, test } from 'vitest';

const { path: dir, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-passwords-'));
afterAll(remove);

// An error quotes 40 characters of a value, which here end before the `@`.
const WRONG = `tcp://u:${'hunter2'.repeat(6)}@127.0.0.1:1`;
const definition = defineService({ state: {}, commands: {} });
const members = { n1: '127.0.0.1:1' };
const member = { name: 'c', id: 'n1', dir, members };
const CLUSTER = { members: WRONG, 'members.n1': { n1: WRONG }, 'members[0]': [WRONG] };
const MEMBER = { ...CLUSTER, listen: WRONG, admin: WRONG, 'admin.listen': { listen: WRONG }, tls: WRONG };

const CALLS = [
  ['replicate', (options) => replicate(definition, options), member, MEMBER],
  ['connect', (options) => connect(definition, options), { name: 'c', members }, CLUSTER],
  ['openKv', openKv, member, MEMBER],
  ['openQuorum', openQuorum, member, MEMBER],
  ['connectKv', connectKv, {}, { endpoints: WRONG, 'endpoints[0]': [WRONG] }],
  ['openTcp', openTcp, { self: 'a', listen: null }, { listen: WRONG, peers: WRONG, tls: WRONG }],
] as const;

test.each(
  CALLS.flatMap(([name, call, valid, mistakes]) => [
    [name, 'options', () => call(WRONG)],
    ...Object.entries(mistakes).map(([path, value]) => [
      name,
      path,
      () => call({ ...valid, [path.split(/\W/)[0]]: value }),
    ]),
  ]),
)('%s refuses a URL as %s without showing its password', async (_name, _path, call) => {
  const error = await (async () => call())().catch((thrown) => thrown);
  expect(error).toMatchObject({ code: 'bad-option' });
  expect(inspect(error)).not.toContain('hunter2');
});
