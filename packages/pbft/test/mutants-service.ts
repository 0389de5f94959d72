import type { Mutant } from '@dsys/mutation-kit';

const EXECUTOR = { file: 'src/service/replicated/executor.ts', killedBy: ['test/service/executor.test.ts'] };
const PINS = ['test/service/pins.extended.ts'];

/** Each mutant removes one of the rules in docs/decisions/0106-pbft-service.md, whose number it has. */
export const serviceMutants: readonly Mutant[] = [
  {
    ...EXECUTOR,
    id: 'S1a',
    sentence: 'Malformed bytes stop the member.',
    find: 'if (isResourceExhaustion(error)) throw error;',
    replace: 'throw error;',
    regression: 'malformed bytes get the fixed refusal',
  },
  {
    ...EXECUTOR,
    id: 'S1b',
    sentence: 'Only the client checks the shape of the arguments.',
    file: 'src/service/replicated/operation.ts',
    find: '!areTrees(call.args, types)',
    replace: 'false',
    regression: 'arguments that are not trees of at most 32 levels are refused',
  },
  {
    ...EXECUTOR,
    id: 'S2',
    sentence: 'A member keeps its live state after a checkpoint.',
    file: 'src/service/replicated/state-machine.ts',
    find: 'await load(streamOf(chunks));',
    replace: '',
    regression: 'a restarted member takes the same next checkpoint',
  },
  {
    ...EXECUTOR,
    id: 'S3',
    sentence: 'Results contain the messages of built-in errors.',
    find: "message: ''",
    replace: 'message',
    regression: 'a result omits the message of a built-in error',
  },
  {
    ...EXECUTOR,
    id: 'S4',
    sentence: 'The result of accept is ignored.',
    find: '? operation : null',
    replace: '? operation : operation',
    regression: 'a call runs only if accept returns true',
  },
  {
    id: 'S5',
    sentence: 'A used key starts on an empty log.',
    file: 'src/service/member.ts',
    find: 'if (isKeyUsed) throw lostLog(id);',
    replace: '',
    killedBy: ['test/service/cluster.test.ts'],
    regression: 'a member whose used key has lost its log refuses to start',
  },
  {
    id: 'S6a',
    sentence: 'A certificate with any pinned key may claim the name in its subject.',
    file: '../transport/src/tcp/pinned-tls.ts',
    find: '[] : [id]',
    replace: '[] : [id, certificate.subject.slice(3)]',
    killedBy: PINS,
    regression: 'own key connects under its ID, whichever side dials',
  },
  {
    id: 'S6b',
    sentence: 'A client does not check which member it has reached.',
    file: '../transport/src/tcp/port/client-transport.ts',
    find: '!peerCertificateOf(socket, tls).names.includes(id)',
    replace: 'false',
    killedBy: PINS,
    regression: 'a client rejects one member that answers at the others',
  },
];
