import { expect, test } from 'vitest';
import { quorumRegister } from '../src/index.ts';

test.each([
  ['masking', 1, 5, 4],
  ['masking', 2, 9, 7],
  ['dissemination', 1, 4, 3],
  ['dissemination', 2, 7, 5],
  ['dissemination', 3, 10, 7],
] as const)(
  '%s quorums tolerate %i traitors among %i servers, but not with one server fewer',
  (kind, traitors, nodes, quorum) => {
    const register = quorumRegister({ kind, nodes, traitors });
    expect(register.quorum).toBe(quorum);
    expect(register.attack()).toBeNull();

    const smaller = quorumRegister({ kind, nodes: nodes - 1, traitors });
    const { believed, answers, read, wrote, traitors: liars } = smaller.attack();
    expect(believed).toEqual({ timestamp: 1, value: 'old' });
    expect(smaller.read(answers)).toEqual(believed);
    for (const [i, server] of read.entries())
      if (!liars.includes(server)) expect(answers[i].value).toBe(wrote.includes(server) ? 'new' : 'old');
  },
);

test('with one server fewer, a safe quorum is unreachable if the traitors are silent', () => {
  const { quorum, attack } = quorumRegister({ kind: 'masking', nodes: 4, traitors: 1, quorum: 4 });
  expect(attack()).toBeNull();
  expect(quorum).toBeGreaterThan(4 - 1);
});

test.each([99, Number.MAX_SAFE_INTEGER])(
  'five servers serve reads and writes although one always reports timestamp %i',
  (timestamp) => {
    const register = quorumRegister({ kind: 'masking', nodes: 5, traitors: 1 });
    const servers = Array.from({ length: 5 }, () => null);
    for (let i = 0; i < 20; i++) {
      const answersWithout = (missing) =>
        servers.flatMap((version, s) => (s === missing ? [] : [s === 4 ? { timestamp, value: 'lie' } : version]));
      const version = register.write(`value ${i}`, answersWithout(i % 5));
      for (const s of servers.keys()) if (s !== (i + 2) % 5) servers[s] = version;
      expect(register.read(answersWithout((i + 3) % 5))).toEqual(version);
      expect(version.value).toBe(`value ${i}`);
    }
  },
);

test('fewer responses than a quorum are rejected', () => {
  const register = quorumRegister({ kind: 'masking', nodes: 5, traitors: 1 });
  expect(() => register.read([null, null, null])).toThrow(
    /^answers must be a list of responses from at least 4 servers, got 3/,
  );
  expect(() => register.read([1, 2, 3, 4] as never)).toThrow(expect.objectContaining({ code: 'bad-option' }));
  expect(() => quorumRegister({ kind: 'majority' as never, nodes: 5, traitors: 1 })).toThrow(/^kind must be masking/);
});

test('an interrupted write does not hide the next one', () => {
  const register = quorumRegister({ kind: 'masking', nodes: 5, traitors: 1 });
  // Servers keep the newest version that they were sent.
  const servers = Array.from({ length: 5 }, () => ({ timestamp: 1, value: 'old' }));
  const send = (version, to) => {
    for (const s of to) if (version.timestamp > servers[s].timestamp) servers[s] = version;
  };
  const answersOf = (quorum) => quorum.map((s) => servers[s]);
  send(register.write('broken off', answersOf([0, 1, 2, 3])), [0]);
  send(register.write('new', answersOf([0, 1, 2, 3])), [0, 1, 2, 3]);
  // Server 1 lies.
  const answers = [servers[0], { timestamp: 1, value: 'old' }, servers[2], servers[4]];
  expect(register.read(answers)?.value).toBe('new');
});
