import type { Mutant } from '@dsys/mutation-kit';

const NATS = ['test/nats.test.ts'];

/** Faults that carriers over a broker have, put into ours. */
export const mutantsOfNats: readonly Mutant[] = [
  {
    id: 'NATS1',
    sentence: 'A message that the broker dropped is not missed.',
    file: 'src/nats/exchange.ts',
    find: 'if (missing > 0) return',
    replace: 'if (missing > 2 ** 40) return',
    killedBy: NATS,
    neverComes: true,
  },
  {
    id: 'NATS3',
    sentence: 'Whoever speaks on a line that is gone is left to find out by itself.',
    file: 'src/nats/exchange.ts',
    find: 'if (isGoodbye(message)) return;',
    replace: 'if (isGoodbye(message) || line >= 0) return;',
    killedBy: NATS,
    neverComes: true,
  },
  {
    id: 'NATS4',
    sentence: 'Ids go into subjects as they are: a dot makes two tokens, a star listens to everybody.',
    file: 'src/nats/subject.ts',
    find: 'token += PLAIN.test(character) ? character',
    replace: 'token += character !== " " ? character',
    killedBy: NATS,
  },
  {
    id: 'NATS5',
    sentence: 'What comes before anybody could listen for it is told to nobody.',
    file: 'src/nats/transport.ts',
    find: '  private early: { readonly subject: string; readonly data: Uint8Array }[] | null = [];',
    replace: '  private early: { readonly subject: string; readonly data: Uint8Array }[] | null = null;',
    killedBy: NATS,
    neverComes: true,
  },
  {
    id: 'NATS6',
    sentence: 'A line that nobody answers stays when the peer has come in by another one.',
    file: 'src/nats/exchange.ts',
    find: 'handshakeTimeoutMs: this.patienceMs.get(peer) ?? this.parts.handshakeTimeoutMs,',
    replace: 'handshakeTimeoutMs: 0,',
    killedBy: NATS,
  },
  {
    id: 'NATS7',
    sentence: 'A frame may be larger than what the server takes.',
    file: 'src/nats/transport.ts',
    find: 'if (wanted !== undefined && wanted > most)',
    replace: 'if (wanted !== undefined && wanted > 2 ** 30)',
    killedBy: NATS,
  },
  {
    id: 'NATS9',
    sentence: 'The bound of the first server is taken for that of all later ones.',
    file: 'src/nats/transport.ts',
    find: 'mostFrameBytes: () => this.roomOfServer(),',
    replace: '',
    killedBy: ['test/nats-other-broker.test.ts'],
  },
  {
    id: 'NATS10',
    sentence: 'A peer further away than the time for a hello is found and lost without end.',
    file: 'src/nats/exchange.ts',
    find: 'this.patienceMs.set(peer,',
    replace: 'void (peer,',
    killedBy: ['test/nats-distance.test.ts'],
  },
  {
    id: 'NATS8',
    sentence: 'A connection that was handed in is closed with the transport.',
    file: 'src/nats/transport.ts',
    find: 'if (this.connect !== null) await connection.close()',
    replace: 'await connection.close()',
    killedBy: NATS,
  },
];
