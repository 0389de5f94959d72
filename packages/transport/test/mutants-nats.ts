import type { Mutant } from '@dsys/mutation-kit';

const NATS = ['test/nats/nats.test.ts'];

/** Mutants that inject typical bugs of broker-based transports. */
export const mutantsOfNats: readonly Mutant[] = [
  {
    id: 'NATS1',
    sentence: 'A message dropped by the broker goes undetected.',
    file: 'src/nats/exchange.ts',
    find: 'if (missing > 0) return',
    replace: 'if (missing > 2 ** 40) return',
    killedBy: NATS,
    neverComes: true,
  },
  {
    id: 'NATS3',
    sentence: 'A message on a closed connection does not reset the sender’s end.',
    file: 'src/nats/exchange.ts',
    find: 'if (isGoodbye(message)) return;',
    replace: 'if (isGoodbye(message) || connectionId >= 0) return;',
    killedBy: NATS,
    neverComes: true,
  },
  {
    id: 'NATS4',
    sentence: 'IDs are not escaped in subjects, so a dot splits a token and a star is a wildcard.',
    file: 'src/nats/subject.ts',
    find: 'token += PLAIN.test(character) ? character',
    replace: 'token += character !== " " ? character',
    killedBy: NATS,
  },
  {
    id: 'NATS5',
    sentence: 'Messages are processed before the caller can add listeners, so events are lost.',
    file: 'src/nats/transport.ts',
    find: '  private early: { readonly subject: string; readonly data: Uint8Array }[] | null = [];',
    replace: '  private early: { readonly subject: string; readonly data: Uint8Array }[] | null = null;',
    killedBy: NATS,
    neverComes: true,
  },
  {
    id: 'NATS6',
    sentence: 'An unanswered dial stays open after the peer has connected on another connection.',
    file: 'src/nats/exchange.ts',
    find: 'handshakeTimeoutMs: this.dialTimeoutsMs.get(peer) ?? this.parts.handshakeTimeoutMs,',
    replace: 'handshakeTimeoutMs: 0,',
    killedBy: NATS,
  },
  {
    id: 'NATS7',
    sentence: 'A frame may exceed the server’s max_payload.',
    file: 'src/nats/open.ts',
    find: 'if (wanted !== undefined && wanted > maxBytes)',
    replace: 'if (wanted !== undefined && wanted > 2 ** 30)',
    killedBy: NATS,
  },
  {
    id: 'NATS9',
    sentence: 'The first server’s max_payload is used for all later servers.',
    file: 'src/nats/transport.ts',
    find: 'currentMaxFrameBytes: () => Math.max(1, this.maxPayloadBytes - HEADER_ALLOWANCE_BYTES),',
    replace: '',
    killedBy: ['test/nats/other-broker.test.ts'],
  },
  {
    id: 'NATS10',
    sentence: 'A peer whose latency exceeds the handshake timeout reconnects endlessly.',
    file: 'src/nats/exchange.ts',
    find: 'this.dialTimeoutsMs.set(peer,',
    replace: 'void (peer,',
    killedBy: ['test/nats/distance.test.ts'],
  },
  {
    id: 'NATS8',
    sentence: 'The transport closes a connection that the caller supplied.',
    file: 'src/nats/transport.ts',
    find: 'if (this.connect !== null) await connection.close()',
    replace: 'await connection.close()',
    killedBy: NATS,
  },
];
