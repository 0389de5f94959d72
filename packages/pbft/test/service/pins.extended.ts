import { describeWith, OPENSSL } from '@dsys/machine-kit';
import { acceptClients, dialPorts } from '@dsys/transport/port';
import { expect, test } from 'vitest';
import { createDirectory, MEMBERS } from './directories.ts';
import { closing, outcomeOf, setUp } from './tcp-cluster.ts';

describeWith([OPENSSL], 'pinned certificates', () => {
  test("only a member's own key connects under its ID, whichever side dials", async () => {
    const { root, start, poseAsMember } = await setUp();
    createDirectory(root, 'unlisted');
    await start('n1');
    for (const holder of ['n3', 'alice', 'unlisted'])
      for (const dialler of ['n2', 'n1'] as const)
        expect(await poseAsMember(holder, dialler), `${holder}, dialled by ${dialler}`).toBe('certificate-name');
    expect(await poseAsMember('n2', 'n2')).toBe('accepted');
  });

  test("a client cannot connect under another's name", async () => {
    const { start, clusterId, addresses, policyOf } = await setUp();
    await start('n1');
    for (const [holder, outcome] of Object.entries({ bob: 'token', alice: 'accepted' })) {
      const transport = closing(dialPorts({ self: 'alice', clusterId }, policyOf(holder, 'alice')));
      transport.setPeers(new Map([['n1', `n1@${addresses[0]}`]]));
      expect(await outcomeOf(transport)).toBe(outcome);
    }
  });

  test("a client rejects one member that answers at the others' addresses", async () => {
    const { open, listen, clusterId, addresses, policyOf } = await setUp();
    for (const [i, self] of MEMBERS.entries()) {
      const { transport, onStream } = acceptClients({ self, clusterId });
      closing(transport);
      await listen(self, addresses[i]!, policyOf('n4', self, 'alice'), { onStream });
    }
    await expect(open('alice')).rejects.toThrow('n1, n2, n3: its certificate has expired, or lacks the pinned key');
  });
});
