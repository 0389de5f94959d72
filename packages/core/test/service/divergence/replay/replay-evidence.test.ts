/** The verifier passes a replay's reports and digests to the judge, and acts on its verdict. */
import { expect, test, vi } from 'vitest';
import { encodeCall } from '../../../../src/replicated/log-format.ts';
import { LoggedChecksums } from '../../../../src/service/divergence/replay/logged-checksums.ts';
import { ReplayVerifier } from '../../../../src/service/divergence/replay/replay-verifier.ts';
import { peers, registryOf } from '../../fakes.ts';

const JOURNALS = {
  absent: null,
  complete: { unverified: null },
  partial: { unverified: { first: 4, last: 4 } },
  contradicted: { unverified: { first: 4, last: 4 } },
};

// One word per member, from n1: its checksum at index 5, followed by `*` if dependent. `-` is no report. The replay gives `x`.
// A fourth member is a learner.
test.each([
  ['- a* a', 'complete', 'disputed'],
  ['- a* a', 'partial', 'unverified'],
  ['- a* a', 'absent', 'unverified'],
  ['- a* a', 'contradicted', 'refused for a call'],
  ['- x* a*', 'contradicted', 'refused for a call'],
  ['- a a', 'complete', 'refused for the state'],
  ['- a a', 'contradicted', 'refused for the state'],
  ['- a a a*', 'contradicted', 'refused for the state'],
  ['- a b', 'contradicted', 'warned'],
  ['a* a -', 'partial', 'disputed'],
  ['a* a -', 'complete', 'unverified'],
  ['a a* -', 'partial', 'unverified'],
  ['a* a -', 'contradicted', 'refused for the state'],
  ['b a* a', 'contradicted', 'unverified'],
  ['a* a* x', 'partial', 'disputed'],
  ['a* a* x', 'partial', 'accepted', { allowReplayMismatch: true }],
  ['a* a* x', 'complete', 'accepted'],
  ['x* x* a', 'partial', 'accepted'],
  ['- x* x', 'complete', 'accepted'],
])('with the reports "%s" and %s digests, n1 is %s', async (text, digests, expected, options = {}) => {
  const reports = text
    .split(' ')
    .map(([checksum, mark], i) => ({ id: `n${i + 1}`, checksum, standing: mark ? 'copy' : 'independent' }))
    .filter(({ checksum }) => checksum !== '-');
  vi.spyOn(LoggedChecksums.prototype, 'latestIn').mockReturnValue(5);
  vi.spyOn(LoggedChecksums.prototype, 'checksumsAt').mockReturnValue(reports);

  const outcomes: string[] = [];
  const note = (outcome: string) => () => outcomes.push(outcome);
  const context = {
    id: 'n1',
    machine: { formatLevel: 8, commandIndex: 4, registry: registryOf({}) },
    node: { logView: () => ({}), status: () => ({ members: { voters: peers('n1', 'n2', 'n3'), learners: [] } }) },
    runner: { format: {}, serializer: { error: null, checksums: async () => ['x'] } },
    quarantine: { onChecksums() {}, markDisputed: note('disputed'), markUnverified: note('unverified') },
    settings: { log: note('warned'), ...options },
  };
  const verifier = new ReplayVerifier(context as never, JOURNALS[digests], { announceRefusal: async () => false });

  try {
    if (digests === 'contradicted') await verifier.onChangedCalls(3, encodeCall('add', []));
    await verifier.onCheck(5);
  } catch (error) {
    expect(error.code).toBe('replay-mismatch');
    outcomes.push(error.message.startsWith('A call') ? 'refused for a call' : 'refused for the state');
  }
  expect(outcomes).toEqual(expected === 'accepted' ? [] : [expected]);
});
