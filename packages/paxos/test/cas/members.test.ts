/** Scripted CASPaxos reconfiguration scenarios. Each ID in a title has a mutant in `test/cas/mutants.ts`. */
import { expect, test } from 'vitest';
import { begun, changed, eraOf, NEW, OLD, until } from './members-harness.js';

test('replacing all three nodes migrates all keys', () => {
  const hand = begun();
  for (let i = 0; i < 20; i++) hand.done(OLD[i % 3]!, 'set', `${i}`, `k${i}`);
  hand.done('n2', 'delete', '', 'k7');
  expect(changed(hand, 'n1', NEW)).toBe('changed');
  for (let i = 0; i < 20; i++) {
    const read = hand.ask(NEW[i % 3]!, 'get', '', `k${i}`);
    hand.settle(NEW);
    expect(hand.outcome(read)).toBe(i === 7 ? 'no value' : `${i}`);
  }
  expect(hand.outcome(hand.ask('n1', 'get'))).toBe('unavailable');
});

test('the new members recover the configuration after all of them restart', () => {
  const hand = begun();
  expect(changed(hand, 'n1', NEW)).toBe('changed');
  for (const id of NEW) hand.restart(id);
  const asked = hand.ask('n5', 'append', '2');
  hand.settle(NEW);
  expect(hand.outcome(asked)).toBe('12');
});

test('P17: old members stay in the quorum until every key has been migrated', () => {
  const hand = begun();
  const ref = hand.change('n1', NEW);
  for (let i = 0; i < 60; i++) {
    // Drop all messages about the key.
    for (const { message } of hand.mail)
      Object.assign(message, { parts: message.parts.filter(({ key, type }) => key !== 'a' || type === 'forget') });
    for (const id of [...OLD, ...NEW]) hand.flush(id);
    if (hand.mail.length > 0) hand.deliver();
    else hand.wake(OLD[i % 3]!);
  }
  expect([eraOf(hand, 'n1'), eraOf(hand, 'n4')]).toEqual([2, 2]);
  expect(hand.outcome(ref)).toBeNull();
  expect(hand.answered('n1', ref)).toBe('changed');
});

test('P17: an acceptor in the joint configuration never votes in the old one', () => {
  const hand = begun();
  const late = hand.ask('n3', 'append', '2');
  const letters = hand.take({ to: 'n2' });
  hand.take();
  hand.change('n1', NEW);
  until(hand, () => eraOf(hand, 'n2') === 2, ['n1', 'n2', ...NEW]);
  hand.flush('n2');
  hand.take();
  for (const letter of letters) hand.deliverOne(letter);
  hand.flush('n2');
  expect(hand.waiting({ from: 'n2', type: 'promise' })).toEqual([]);
  expect(hand.outcome(late)).toBeNull();
});

test('P17: during a change, a request needs majorities of both configurations', () => {
  const hand = begun();
  hand.change('n1', NEW);
  until(hand, () => eraOf(hand, 'n1') === 2);
  const asked = hand.ask('n1', 'append', '2');
  hand.settle(['n1', 'n2', 'n3', 'n4']);
  expect(hand.outcome(asked)).toBeNull();
  expect(hand.answered('n1', asked, ['n1', 'n2', 'n4', 'n5'])).toBe('12');
});

test('P16: a node that is removed and added again does not resurrect a deleted value', () => {
  const hand = begun();
  expect(changed(hand, 'n1', ['n1', 'n2', 'n4'])).toBe('changed');
  expect(hand.done('n1', 'delete')).toBe('no value');
  expect(hand.state('n2').slots.has('a')).toBe(false);
  expect(changed(hand, 'n1', ['n1', 'n2', 'n3'])).toBe('changed');
  const read = hand.ask('n3', 'get');
  hand.settle(['n2', 'n3']);
  expect(hand.outcome(read)).toBe('no value');
});

test('P16: new members also report unknown if a change may have preceded a collected delete', () => {
  const hand = begun();
  const asked = hand.ask('n1', 'append', '2');
  hand.take({ to: 'n3' });
  hand.deliver({ to: 'n2', type: 'accept' });
  hand.flush('n2');
  hand.take();
  expect(hand.done('n2', 'delete')).toBe('no value');
  const ref = hand.change('n2', ['n1', 'n4', 'n5']);
  hand.settle(['n2', 'n3', 'n4', 'n5']);
  expect(hand.answered('n2', ref, ['n2', 'n3', 'n4', 'n5'])).toBe('changed');
  // n1 was down and knows only the old members, so a new member contacts it. Its disk hangs, or it would supply the
  // history.
  until(hand, () => hand.outcome(asked) !== null, ['n1', 'n4', 'n5'], ['n4', 'n5']);
  expect(hand.outcome(asked)).toBe('unknown');
});

test.each([1, 2])('another node completes a change whose coordinator crashed in epoch %i', (era) => {
  const hand = begun();
  hand.change('n1', ['n2', 'n3', 'n4']);
  until(hand, () => eraOf(hand, 'n2') === era + 1);
  const others = ['n2', 'n3', 'n4'];
  for (let i = 0; i < 30 && others.some((id) => eraOf(hand, id) < 3); i++) {
    hand.settle(others);
    for (const id of others) hand.wake(id);
  }
  const asked = hand.ask('n4', 'append', '2');
  hand.settle(others);
  expect(hand.answered('n4', asked, others)).toBe('12');
  expect(hand.state('n4').members.voters.map(({ id }) => id)).toEqual(others);
});

test('a voter stops migrating a key that another voter has migrated', () => {
  const hand = begun();
  hand.change('n1', NEW);
  until(hand, () => eraOf(hand, 'n2') === 2);
  hand.take();
  hand.now += 10_000;
  hand.wake('n2');
  const { works } = hand.state('n2');
  expect(works.has('a')).toBe(true);
  hand.deliverOne({ from: 'n1', to: 'n2', message: { era: 2, parts: [{ type: 'carried', key: 'a' }] } });
  expect(works.has('a')).toBe(false);
  expect(hand.state('n2').waitingCount).toBe(works.size);
});

test('removed members stay transport peers only long enough to learn of the change', () => {
  const hand = begun();
  expect(changed(hand, 'n1', ['n1', 'n2', 'n4'])).toBe('changed');
  expect(hand.peers.get('n4')).toEqual(['at n1', 'at n2', 'at n3']);
  until(hand, () => hand.peers.get('n4')!.length === 2);
  expect(hand.peers.get('n4')).toEqual(['at n1', 'at n2']);
  hand.restart('n2');
  expect(hand.peers.get('n2')).toEqual(['at n1', 'at n4']);
});

test('P14: a replacement disk votes once the configuration lists its incarnation', () => {
  const hand = begun();
  hand.replace('n3', 2);
  expect(changed(hand, 'n1', ['n1', 'n2', 'n3#2'])).toBe('changed');
  const asked = hand.ask('n3', 'append', '2');
  hand.settle(['n1', 'n3']);
  expect(hand.outcome(asked)).toBe('12');
  expect(changed(hand, 'n1', ['n1', 'n2', 'n3'])).toBe('former-incarnation');
});

test('P14: a replacement disk does not count as the old incarnation', () => {
  const hand = begun();
  const asked = hand.ask('n2', 'append', '2');
  hand.settle(['n2', 'n3']);
  expect(hand.outcome(asked)).toBe('12');
  hand.replace('n3', 2);
  hand.change('n1', ['n1', 'n2', 'n3#2']);
  until(hand, () => eraOf(hand, 'n1') === 2 && eraOf(hand, 'n3') === 2);
  const read = hand.ask('n1', 'get');
  hand.settle(['n1', 'n3']);
  expect(hand.outcome(read)).toBeNull();
  expect(hand.answered('n1', read)).toBe('12');
});

test('P17: an unchosen vote from before a change never overrides a later value', () => {
  const hand = begun();
  for (let i = 0; i < 9; i++) hand.done('n3', 'set', '1', `k${i}`);
  hand.ask('n3', 'set', 'old', 'b');
  hand.deliver({ type: 'prepare' });
  for (const id of OLD) hand.flush(id);
  hand.deliver({ type: 'promise' });
  hand.take();
  hand.flush('n3');
  hand.restart('n3');
  const ref = hand.change('n1', ['n3', 'n4', 'n5']);
  const among = ['n1', 'n2', 'n4', 'n5'];
  until(hand, () => hand.outcome(ref) !== null, among);
  expect(hand.outcome(ref)).toBe('changed');
  hand.restart('n4');
  const set = hand.ask('n4', 'set', 'new', 'b');
  hand.settle(['n4', 'n5']);
  expect(hand.outcome(set)).toBe('new');
  until(hand, () => eraOf(hand, 'n3') === 3, ['n3', 'n4']);
  const read = hand.ask('n4', 'get', '', 'b');
  until(hand, () => hand.outcome(read) !== null, ['n3', 'n4']);
  expect(hand.outcome(read)).toBe('new');
});

test('P14: a node that rejoins on an empty disk with the same incarnation does not vote', () => {
  const hand = begun();
  const ref = hand.change('n1', NEW);
  until(hand, () => hand.outcome(ref) !== null);
  hand.settle();
  const asked = hand.ask('n4', 'append', '2');
  hand.settle(['n4', 'n5']);
  expect(hand.outcome(asked)).toBe('12');
  hand.join('n5');
  until(hand, () => eraOf(hand, 'n5') === 3, ['n5', 'n6']);
  const read = hand.ask('n6', 'get');
  hand.settle(['n5', 'n6']);
  expect(hand.outcome(read)).toBeNull();
  expect(hand.answered('n6', read)).toBe('12');
});

test('an invalid change is rejected with a reason and leaves the membership unchanged', () => {
  const hand = begun({ requestTimeoutMs: 1_000 });
  expect(hand.outcome(hand.change('n4', NEW))).toBe('not-a-member');
  expect(hand.outcome(hand.change('n1', []))).toBe('bad-member');
  expect(hand.outcome(hand.change('n1', ['n1', 'n1']))).toBe('bad-member');
  expect(changed(hand, 'n1', OLD)).toBe('changed');
  const away = hand.change('n1', ['n1', 'n2', 'n4']);
  hand.take();
  expect(hand.outcome(hand.change('n1', NEW))).toBe('change-under-way');
  expect(hand.answered('n1', away, OLD)).toBe('not-caught-up');
  expect(eraOf(hand, 'n1')).toBe(1);
  expect(hand.done('n2', 'append', '2')).toBe('12');
});

test('a response from an abandoned change does not count for a later one', () => {
  const hand = begun({ requestTimeoutMs: 1_000 });
  expect(hand.answered('n1', hand.change('n1', ['n4', 'n5']), [...OLD, 'n4'])).toBe('not-caught-up');
  expect(hand.answered('n1', hand.change('n1', ['n1', 'n4']), OLD)).toBe('not-caught-up');
  const asked = hand.ask('n2', 'append', '2');
  expect(hand.answered('n2', asked, OLD)).toBe('12');
});

test('a node that was down does not report its stale configuration as current', () => {
  const hand = begun();
  const ref = hand.change('n2', NEW);
  expect(hand.answered('n2', ref, ['n2', 'n3', ...NEW])).toBe('changed');
  expect(eraOf(hand, 'n1')).toBe(1);
  const back = hand.change('n1', OLD);
  expect(hand.answered('n1', back)).toBe('change-under-way');
});

test('a node that was down does not report a reverted change as complete', () => {
  const hand = begun();
  const ref = hand.change('n2', NEW);
  until(hand, () => eraOf(hand, 'n1') === 2);
  const others = ['n2', 'n3', ...NEW];
  expect(hand.answered('n2', ref, others)).toBe('changed');
  expect(hand.answered('n4', hand.change('n4', ['n2', 'n3']), others)).toBe('changed');
  expect(eraOf(hand, 'n1')).toBe(2);
  const again = hand.change('n1', NEW);
  expect(hand.answered('n1', again)).toBe('unknown');
});
