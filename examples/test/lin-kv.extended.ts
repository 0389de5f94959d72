import { fileURLToPath } from 'node:url';
import { ClientSession, decodeCommand } from '@dsys/core/sessions';
import { OPENSSL, testWith } from '@dsys/machine-kit';
import { expect, test } from 'vitest';
import { Client } from '../advanced/lin-kv/client.ts';
import { readOptions } from '../advanced/lin-kv/options.ts';
import { answerOf, applyOnce, type Command, valueIn } from '../advanced/lin-kv/register.ts';
import { encodeOperation } from '../advanced/lin-kv/store.ts';
import { Trio } from './lin-kv.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const leaderOf = async (client: Client): Promise<string> => {
  for (;;) {
    const { leader } = (await client.order('n1', { order: 'status' })) as { leader: string | null };
    if (leader !== null) return leader;
  }
};

test('lin-kv over TCP: writes survive a leader crash, and the leader recovers from disk', async () => {
  const trio = await Trio.start();
  const client = new Client({ nodes: trio.nodes });
  try {
    expect(await client.put('colour', bytes('red'))).toBe('done');
    const leader = await leaderOf(client);
    // Twenty chains of compare-and-set steps. A lost or duplicated step breaks its chain.
    const chains = Array.from({ length: 20 }, async (_, chain) => {
      for (let step = 0; step < 30; step++) {
        const from = step === 0 ? null : bytes(`${step - 1}`);
        expect(await client.cas(`chaîne ${chain}`, from, bytes(`${step}`))).toBe('done');
        if (chain === 0 && step === 10) await trio.kill(leader);
      }
    });
    await Promise.all(chains);
    await trio.start(leader);
    for (const key of ['chaîne 0', 'chaîne 19'])
      expect(await client.get(key, { at: leader })).toMatchObject({ outcome: 'found', value: Buffer.from('29') });
  } finally {
    client.close();
    trio.close();
  }
});

testWith([OPENSSL], 'lin-kv with TLS serves only clients that present a certificate', async () => {
  const trio = await Trio.start({ tls: true });
  const known = new Client({ nodes: trio.nodes, tls: trio.credentials('client') });
  const stranger = new Client({ nodes: trio.nodes, tryMs: 500 });
  try {
    expect(await known.put('colour', bytes('red'))).toBe('done');
    expect(await stranger.get('colour')).toEqual({ outcome: 'failed' });
    expect(await known.get('colour')).toMatchObject({ outcome: 'found', value: Buffer.from('red') });
  } finally {
    known.close();
    stranger.close();
    trio.close();
  }
});

test('lin-kv: a register deduplicates late commands and reports evicted sessions', () => {
  let register: Uint8Array | null = null;
  const apply = (bytes: Uint8Array): string => {
    register = applyOnce(register, bytes) || register;
    return answerOf(register, decodeCommand(bytes) as Command)!.outcome;
  };
  const put = (session: ClientSession, value: string): { readonly sequence: number; readonly bytes: Uint8Array } =>
    session.command(encodeOperation({ type: 'put', key: 'colour', value: bytes(value) }));
  const [first, other] = [new ClientSession(1), new ClientSession(2)];
  const red = put(first, 'red');
  expect(apply(red.bytes)).toBe('applied');
  expect(apply(put(other, 'blue').bytes)).toBe('applied');
  expect(apply(red.bytes)).toBe('applied');
  expect(valueIn(register)).toEqual(bytes('blue'));
  first.answered(red.sequence);
  expect(apply(put(first, 'green').bytes)).toBe('applied');
  expect(apply(red.bytes)).toBe('acknowledged');
  for (let session = 3; session < 300; session++) apply(put(new ClientSession(session), 'grey').bytes);
  expect(apply(red.bytes)).toBe('session-expired');
  expect(valueIn(register)).toEqual(bytes('grey'));
});

test('lin-kv: the client port is on loopback, unless clients need certificates', () => {
  const node = ['--id', 'n1', '--members', 'n1=127.0.0.1:7101', '--data', 'data', '--clients'];
  expect(readOptions([...node, '8101'])).toMatchObject({ clients: { host: '127.0.0.1' } });
  for (const host of ['0.0.0.0', '::', '127.0.0.1.example']) {
    expect(() => readOptions([...node, `${host}:8101`])).toThrow('would admit anyone');
  }

  // The options only read these files.
  const tls = ['--cert', '--key', '--ca'].flatMap((name) => [name, fileURLToPath(import.meta.url)]);
  expect(readOptions([...node, '0.0.0.0:8101', ...tls])).toMatchObject({ clients: { host: '0.0.0.0' } });
});
