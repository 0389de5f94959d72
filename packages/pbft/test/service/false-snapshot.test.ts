import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { Deployment, MEMBERS } from '../../sim/service/deployment.ts';
import { ledgerOf } from '../../sim/service/ledger.ts';
import { FALSE_ERROR, withFalseSnapshots } from '../../sim/service/liar.ts';
import { decodeOutcome } from '../../src/reply-cache/results.ts';
import { encodeOperation } from '../../src/service/replicated/operation.ts';
import { errorIn, FAILURE_MARKER } from '../../src/service/replicated/signed-results.ts';
import { virtualTime } from './virtual-time.ts';

test('a member that fetches the state from a liar does not repeat its error text', async () => {
  const { clock, run, pass } = virtualTime(300);
  const deployment = new Deployment({ checkpointSlots: 2 });
  const [peers, clients] = [memoryNetwork(), memoryNetwork()];
  let heardByN4: string[] = [];
  peers.lose(({ from, to }) => to === 'n4' && !heardByN4.includes(from));
  const start = (id: string) => {
    const transport = peers.join(id);
    if (id === 'n1') withFalseSnapshots(transport, deployment.cluster, () => (heardByN4 = MEMBERS));
    const machine = { transport, clientTransport: clients.join(id), storage: openMemory(), clock };
    return deployment.start(machine, ledgerOf(id === 'n1' ? null : 'de', null));
  };
  const members = await run(Promise.all(MEMBERS.map(start)));
  onTestFinished(async () => void (await run(Promise.all(members.map((each) => each.close())))));
  const messageAt = async (position: number, timestamp: number) => {
    const request = deployment.signed(encodeOperation('commands', 'refuse', [timestamp]), timestamp);
    const answer = await run(members[position]!.node.request(request));
    const outcome = answer.outcome === 'applied' ? decodeOutcome(answer.result) : answer;
    return outcome.outcome === 'executed' ? errorIn(outcome.result)?.message : outcome;
  };

  for (let timestamp = 1; timestamp <= 4; timestamp++) expect(await messageAt(0, timestamp)).toBe(FALSE_ERROR);
  heardByN4 = ['n1'];
  await pass(6_000);
  expect(heardByN4).toEqual(MEMBERS);
  expect([await messageAt(1, 1), await messageAt(3, 1)]).toEqual(['honest de', FAILURE_MARKER.message]);
});
