import { Authority, describeWith, OPENSSL } from '@dsys/machine-kit';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { Network } from './network.ts';

/** The guard knows only the usual spellings of loopback. This one counts as remote, but stays on the machine. */
const REMOTE = '::ffff:127.0.0.1';
const LISTEN = `[${REMOTE}]:0`;

const network = new Network();
afterEach(() => network.dispose());

const refused = (option: string) => ({
  code: 'bad-option',
  option,
  message: expect.stringContaining('insecure: true'),
});

test('without TLS, listening or dialing beyond loopback needs insecure', async () => {
  const port = (await network.open('n2')).address!.split(':')[1];
  const peers = new Map([['n2', `[${REMOTE}]:${port}`]]);
  await expect(network.open('n1', { listen: LISTEN })).rejects.toMatchObject(refused('listen'));
  await expect(network.open('n1', { peers })).rejects.toMatchObject(refused('peers[n2]'));

  const local = await network.open('n1');
  expect(() => local.setPeers(peers)).toThrow('insecure: true');

  const insecure = await network.open('n1', { peers, insecure: true });
  expect([...insecure.peerAddresses().keys()]).toEqual(['n2']);
});

test('insecure must be a boolean, because the text "false" would be true', async () => {
  await expect(network.open('n1', { insecure: 'false' })).rejects.toThrow('insecure must be a boolean');
});

describeWith([OPENSSL], 'with TLS', () => {
  test('listening beyond loopback needs mutual TLS, and dialing does not', async () => {
    const authority = new Authority();
    onTestFinished(() => authority.dispose());
    const tls = { ...authority.issue({ names: ['DNS:n1'] }), mutual: false };
    await expect(network.open('n1', { listen: LISTEN, tls })).rejects.toMatchObject(refused('listen'));

    const port = (await network.open('n2')).address!.split(':')[1];
    const dialer = await network.open('n1', { listen: null, peers: new Map([['n2', `[${REMOTE}]:${port}`]]), tls });
    expect([...dialer.peerAddresses().keys()]).toEqual(['n2']);
  });
});
