/** Scripted CASPaxos reconfiguration scenarios. Each ID in a title has a mutant in `test/cas/mutants.ts`. */
import { expect, test } from 'vitest';
import { begun, changed, eraOf, NEW, OLD, until } from './members-harness.ts';

test('replacing all three nodes migrates all keys', () => {
  const harness = begun();
  for (let i = 0; i < 20; i++) harness.done(OLD[i % 3]!, 'set', `${i}`, `k${i}`);
  harness.done('n2', 'delete', '', 'k7');
  expect(changed(harness, 'n1', NEW)).toBe('changed');
  for (let i = 0; i < 20; i++) {
    const read = harness.ask(NEW[i % 3]!, 'get', '', `k${i}`);
    harness.settle(NEW);
    expect(harness.outcome(read)).toBe(i === 7 ? 'no value' : `${i}`);
  }
  expect(harness.outcome(harness.ask('n1', 'get'))).toBe('unavailable');
});

test('the new members recover the configuration after all of them restart', () => {
  const harness = begun();
  expect(changed(harness, 'n1', NEW)).toBe('changed');
  for (const id of NEW) harness.restart(id);
  const asked = harness.ask('n5', 'append', '2');
  harness.settle(NEW);
  expect(harness.outcome(asked)).toBe('12');
});

test('P17: old members stay in the quorum until every key has been migrated', () => {
  const harness = begun();
  const ref = harness.change('n1', NEW);
  for (let i = 0; i < 60; i++) {
    // Drop all messages about the key.
    for (const { message } of harness.mail)
      Object.assign(message, { parts: message.parts.filter(({ key, type }) => key !== 'a' || type === 'forget') });
    for (const id of [...OLD, ...NEW]) harness.flush(id);
    if (harness.mail.length > 0) harness.deliver();
    else harness.wake(OLD[i % 3]!);
  }
  expect([eraOf(harness, 'n1'), eraOf(harness, 'n4')]).toEqual([2, 2]);
  expect(harness.outcome(ref)).toBeNull();
  expect(harness.answered('n1', ref)).toBe('changed');
});

test('P17: an acceptor in the joint configuration never votes in the old one', () => {
  const harness = begun();
  const late = harness.ask('n3', 'append', '2');
  const envelopes = harness.take({ to: 'n2' });
  harness.take();
  harness.change('n1', NEW);
  until(harness, () => eraOf(harness, 'n2') === 2, ['n1', 'n2', ...NEW]);
  harness.flush('n2');
  harness.take();
  for (const envelope of envelopes) harness.deliver(envelope);
  harness.flush('n2');
  expect(harness.waiting({ from: 'n2', type: 'promise' })).toEqual([]);
  expect(harness.outcome(late)).toBeNull();
});

test('P17: during a change, a request needs majorities of both configurations', () => {
  const harness = begun();
  harness.change('n1', NEW);
  until(harness, () => eraOf(harness, 'n1') === 2);
  const asked = harness.ask('n1', 'append', '2');
  harness.settle(['n1', 'n2', 'n3', 'n4']);
  expect(harness.outcome(asked)).toBeNull();
  expect(harness.answered('n1', asked, ['n1', 'n2', 'n4', 'n5'])).toBe('12');
});

test('P16: a node that is removed and added again does not resurrect a deleted value', () => {
  const harness = begun();
  expect(changed(harness, 'n1', ['n1', 'n2', 'n4'])).toBe('changed');
  expect(harness.done('n1', 'delete')).toBe('no value');
  expect(harness.state('n2').slots.has('a')).toBe(false);
  expect(changed(harness, 'n1', ['n1', 'n2', 'n3'])).toBe('changed');
  const read = harness.ask('n3', 'get');
  harness.settle(['n2', 'n3']);
  expect(harness.outcome(read)).toBe('no value');
});

test('P16: new members also report unknown if a change may have preceded a collected delete', () => {
  const harness = begun();
  const asked = harness.ask('n1', 'append', '2');
  harness.take({ to: 'n3' });
  harness.deliver({ to: 'n2', type: 'accept' });
  harness.flush('n2');
  harness.take();
  // n1 votes for the tombstone, but misses that it was chosen.
  harness.ask('n2', 'delete');
  until(harness, () => harness.waiting({ type: 'forget' }).length > 0);
  harness.settle(['n2', 'n3']);
  const ref = harness.change('n2', ['n1', 'n4', 'n5']);
  harness.settle(['n2', 'n3', 'n4', 'n5']);
  expect(harness.answered('n2', ref, ['n2', 'n3', 'n4', 'n5'])).toBe('changed');
  // n1 was down and knows only the old members, so a new member contacts it. Its disk hangs, or it would supply the
  // history.
  until(harness, () => harness.outcome(asked) !== null, ['n1', 'n4', 'n5'], ['n4', 'n5']);
  expect(harness.outcome(asked)).toBe('unknown');
});

test.each([1, 2])('another node completes a change whose coordinator crashed in epoch %i', (era) => {
  const harness = begun();
  harness.change('n1', ['n2', 'n3', 'n4']);
  until(harness, () => eraOf(harness, 'n2') === era + 1);
  const others = ['n2', 'n3', 'n4'];
  for (let i = 0; i < 30 && others.some((id) => eraOf(harness, id) < 3); i++) {
    harness.settle(others);
    for (const id of others) harness.wake(id);
  }
  const asked = harness.ask('n4', 'append', '2');
  harness.settle(others);
  expect(harness.answered('n4', asked, others)).toBe('12');
  expect(harness.state('n4').members.voters.map(({ id }) => id)).toEqual(others);
});

test('a voter stops migrating a key that another voter has migrated', () => {
  const harness = begun();
  harness.change('n1', NEW);
  until(harness, () => eraOf(harness, 'n2') === 2);
  harness.take();
  harness.now += 10_000;
  harness.wake('n2');
  const { proposals } = harness.state('n2');
  expect(proposals.has('a')).toBe(true);
  harness.deliver({ from: 'n1', to: 'n2', message: { era: 2, parts: [{ type: 'carried', key: 'a' }] } });
  expect(proposals.has('a')).toBe(false);
  expect(harness.state('n2').pendingRequestCount).toBe(proposals.size);
});

test('removed members stay transport peers only long enough to learn of the change', () => {
  const harness = begun();
  expect(changed(harness, 'n1', ['n1', 'n2', 'n4'])).toBe('changed');
  expect(harness.addresses('n4')).toEqual(['at n1', 'at n2', 'at n3']);
  until(harness, () => harness.addresses('n4').length === 2);
  expect(harness.addresses('n4')).toEqual(['at n1', 'at n2']);
  harness.restart('n2');
  expect(harness.addresses('n2')).toEqual(['at n1', 'at n4']);
});

test('P14: a replacement disk votes once the configuration lists its incarnation', () => {
  const harness = begun();
  harness.replace('n3', { incarnation: 2 });
  expect(changed(harness, 'n1', ['n1', 'n2', 'n3#2'])).toBe('changed');
  const asked = harness.ask('n3', 'append', '2');
  harness.settle(['n1', 'n3']);
  expect(harness.outcome(asked)).toBe('12');
  expect(changed(harness, 'n1', ['n1', 'n2', 'n3'])).toBe('former-incarnation');
});

test('P14: a replacement disk does not count as the old incarnation', () => {
  const harness = begun();
  const asked = harness.ask('n2', 'append', '2');
  harness.settle(['n2', 'n3']);
  expect(harness.outcome(asked)).toBe('12');
  harness.replace('n3', { incarnation: 2 });
  harness.change('n1', ['n1', 'n2', 'n3#2']);
  until(harness, () => eraOf(harness, 'n1') === 2 && eraOf(harness, 'n3') === 2);
  const read = harness.ask('n1', 'get');
  harness.settle(['n1', 'n3']);
  expect(harness.outcome(read)).toBeNull();
  expect(harness.answered('n1', read)).toBe('12');
});

test('P17: an unchosen vote from before a change never overrides a later value', () => {
  const harness = begun();
  for (let i = 0; i < 9; i++) harness.done('n3', 'set', '1', `k${i}`);
  harness.ask('n3', 'set', 'old', 'b');
  harness.deliver({ type: 'prepare' });
  for (const id of OLD) harness.flush(id);
  harness.deliver({ type: 'promise' });
  harness.take();
  harness.flush('n3');
  harness.restart('n3');
  const ref = harness.change('n1', ['n3', 'n4', 'n5']);
  const among = ['n1', 'n2', 'n4', 'n5'];
  until(harness, () => harness.outcome(ref) !== null, among);
  expect(harness.outcome(ref)).toBe('changed');
  harness.restart('n4');
  const set = harness.ask('n4', 'set', 'new', 'b');
  harness.settle(['n4', 'n5']);
  expect(harness.outcome(set)).toBe('new');
  until(harness, () => eraOf(harness, 'n3') === 3, ['n3', 'n4']);
  const read = harness.ask('n4', 'get', '', 'b');
  until(harness, () => harness.outcome(read) !== null, ['n3', 'n4']);
  expect(harness.outcome(read)).toBe('new');
});

test('P14: a node that rejoins on an empty disk with the same incarnation does not vote', () => {
  const harness = begun();
  const ref = harness.change('n1', NEW);
  until(harness, () => harness.outcome(ref) !== null);
  harness.settle();
  const asked = harness.ask('n4', 'append', '2');
  harness.settle(['n4', 'n5']);
  expect(harness.outcome(asked)).toBe('12');
  harness.join('n5');
  until(harness, () => eraOf(harness, 'n5') === 3, ['n5', 'n6']);
  const read = harness.ask('n6', 'get');
  harness.settle(['n5', 'n6']);
  expect(harness.outcome(read)).toBeNull();
  expect(harness.answered('n6', read)).toBe('12');
});

test('an invalid change is rejected with a reason and leaves the membership unchanged', () => {
  const harness = begun({ requestTimeoutMs: 1_000 });
  expect(harness.outcome(harness.change('n4', NEW))).toBe('not-a-member');
  expect(harness.outcome(harness.change('n1', []))).toBe('bad-member');
  expect(harness.outcome(harness.change('n1', ['n1', 'n1']))).toBe('bad-member');
  expect(changed(harness, 'n1', OLD)).toBe('changed');
  const away = harness.change('n1', ['n1', 'n2', 'n4']);
  harness.take();
  expect(harness.outcome(harness.change('n1', NEW))).toBe('change-under-way');
  expect(harness.answered('n1', away, OLD)).toBe('not-caught-up');
  expect(eraOf(harness, 'n1')).toBe(1);
  expect(harness.done('n2', 'append', '2')).toBe('12');
});

test('a response from an abandoned change does not count for a later one', () => {
  const harness = begun({ requestTimeoutMs: 1_000 });
  expect(harness.answered('n1', harness.change('n1', ['n4', 'n5']), [...OLD, 'n4'])).toBe('not-caught-up');
  expect(harness.answered('n1', harness.change('n1', ['n1', 'n4']), OLD)).toBe('not-caught-up');
  const asked = harness.ask('n2', 'append', '2');
  expect(harness.answered('n2', asked, OLD)).toBe('12');
});

test('a node that was down does not report its stale configuration as current', () => {
  const harness = begun();
  const ref = harness.change('n2', NEW);
  expect(harness.answered('n2', ref, ['n2', 'n3', ...NEW])).toBe('changed');
  expect(eraOf(harness, 'n1')).toBe(1);
  const back = harness.change('n1', OLD);
  expect(harness.answered('n1', back)).toBe('change-under-way');
});

test('a node that was down does not report a reverted change as complete', () => {
  const harness = begun();
  const ref = harness.change('n2', NEW);
  until(harness, () => eraOf(harness, 'n1') === 2);
  const others = ['n2', 'n3', ...NEW];
  expect(harness.answered('n2', ref, others)).toBe('changed');
  expect(harness.answered('n4', harness.change('n4', ['n2', 'n3']), others)).toBe('changed');
  expect(eraOf(harness, 'n1')).toBe(2);
  const again = harness.change('n1', NEW);
  expect(harness.answered('n1', again)).toBe('unknown');
});
