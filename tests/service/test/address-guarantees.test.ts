/** Without `secret`, `tls` or `insecure`, members and clients refuse every address but loopback. */
import { connect, replicate } from '@dsys/raft/service';
import { expect, test } from 'vitest';
import { counter } from './virtual-cluster.ts';

const LOCAL = '127.0.0.1:7000';
const REMOTE = '192.0.2.1:7000';

// Each call also has an invalid option that is checked later, so it opens no socket even if its address is accepted.
const startMember = (options: object) =>
  replicate({ ...counter, name: 'test', id: 'n1', members: { n1: LOCAL }, dir: '', ...options });
const startClient = (options: object) => connect({ name: 'test', members: {}, maxQueuedBytes: -1, ...options });

test.each([
  ["a member's peer", 'members.n2', startMember, { members: { n1: LOCAL, n2: REMOTE } }],
  ["a member's own port", 'listen', startMember, { listen: '0.0.0.0:7000' }],
  ["a client's member", 'members.n2', startClient, { members: { n1: LOCAL, n2: REMOTE } }],
])('plaintext to or from other machines is refused for %s', async (_, option, start, addresses) => {
  await expect(start(addresses)).rejects.toThrow(`${option} must be a loopback address`);
  await expect(start({ ...addresses, insecure: true })).rejects.toThrow(/^(dir|maxQueuedBytes) must be/);
});
