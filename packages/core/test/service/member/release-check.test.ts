import { expect, test } from 'vitest';
import { ReleaseCheck } from '../../../src/service/member/release-check.js';
import { peers, type Script, scriptedNetwork, UNKNOWN_VERSION } from '../fakes.js';

/** A running member whose only peer, n2, has accepted the request, and then returns with an old release. */
async function afterRollback() {
  const state = { reply: { type: 'largeIncarnations', hasStarted: true } as ReturnType<Script>, peers: peers('n2') };
  const { sender, advance } = scriptedNetwork(() => state.reply);
  const check = new ReleaseCheck({
    settings: { id: 'n1', log() {} },
    sender,
    lifeCycle: { isStarting: false, abortStart() {} },
    peers: () => state.peers,
  });
  async function warningsAfterRound() {
    await advance(5_000);
    await check.tick();
    return check.warnings().map(({ code }) => code);
  }

  await check.tick();
  state.reply = UNKNOWN_VERSION;
  return { state, check, warningsAfterRound };
}

test('a peer is asked again only after its connection was lost', async () => {
  const { check, warningsAfterRound } = await afterRollback();
  expect(await warningsAfterRound()).toEqual([]);
  expect([check.forget('n2'), check.forget('n2')]).toEqual([true, false]);
  expect(await warningsAfterRound()).toEqual(['peer-too-old']);
});

test.each([
  ['stopped', { reply: undefined }],
  ['removed', { peers: [] }],
])('the warning ends when the peer is %s', async (_, change) => {
  const { state, check, warningsAfterRound } = await afterRollback();
  check.forget('n2');
  expect(await warningsAfterRound()).toEqual(['peer-too-old']);
  Object.assign(state, change);
  expect(await warningsAfterRound()).toEqual([]);
});
