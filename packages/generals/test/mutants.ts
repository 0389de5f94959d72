import type { Mutant } from '@dsys/mutation-kit';

const GENERALS = ['test/generals.test.ts'];
const HARNESS = ['test/harness.test.ts'];
const KINGS = ['test/phase-king.test.ts'];
const HEXAGON = ['test/hexagon.test.ts'];
const NETWORK = ['test/rounds-protocol.test.ts'];
const BEN_OR = ['test/ben-or.test.ts'];
const EXCHANGE = ['test/exchange.test.ts'];
const AGREEMENT = ['test/binary-agreement.test.ts'];

/** Mutation tests: known and likely bugs in agreement protocols. */
export const mutants: readonly Mutant[] = [
  {
    id: 'A1',
    sentence: "A lieutenant omits the commander's own message from the majority.",
    file: 'src/synchronous/oral-messages.ts',
    find: '[own, ...others.map(',
    replace: '[...others.map(',
    killedBy: GENERALS,
  },
  {
    id: 'A2',
    sentence: 'An order is accepted with fewer signatures than rounds.',
    file: 'src/synchronous/signed-messages.ts',
    find: 'signers.length === round &&',
    replace: 'signers.length <= round &&',
    killedBy: HARNESS,
  },
  {
    id: 'A3',
    sentence: 'Traitors can forge every signature.',
    file: 'src/synchronous/rounds.ts',
    find: 'this.traitors.includes(signature.by) || this.heard.has(named(signature))',
    replace: 'signature.by >= 0',
    killedBy: GENERALS,
  },
  {
    id: 'A4',
    sentence: 'Merging equal states loses their execution counts.',
    file: 'src/adversary/exhaustive-search.ts',
    find: 'known.count += count;',
    replace: 'known.count = count;',
    killedBy: KINGS,
  },
  {
    id: 'A5',
    sentence: 'A simple majority is enough to ignore the king.',
    file: 'src/synchronous/phase-king.ts',
    find: 'isSure: count > nodes / 2 + f',
    replace: 'isSure: count > nodes / 2',
    killedBy: KINGS,
  },
  {
    id: 'A6',
    sentence: 'A few proposals are enough to ignore the king.',
    file: 'src/synchronous/phase-king.ts',
    find: 'isSure: count >= state.nodes - f',
    replace: 'isSure: count > f',
    killedBy: KINGS,
  },
  {
    id: 'A7',
    sentence: 'The ring falls apart into two triangles, which refute nothing.',
    file: 'src/adversary/hexagon-attack.ts',
    find: '=== 2 ? 1 - copy : copy',
    replace: '=== 2 ? copy : copy',
    killedBy: HEXAGON,
  },
  {
    id: 'A8',
    sentence: 'A reader accepts a version that only f servers report.',
    file: 'src/quorum-register.ts',
    find: "kind === 'masking' ? f + 1 : 1",
    replace: "kind === 'masking' ? f : 1",
    killedBy: ['test/quorum-register.test.ts'],
  },
  {
    id: 'A9',
    sentence: 'A signature from one agreement is valid in another.',
    file: 'src/adapters/rounds-core.ts',
    find: 'JSON.stringify([this.part.options.agreement, text])',
    replace: 'JSON.stringify([text])',
    killedBy: NETWORK,
  },
  {
    id: 'A10',
    sentence: 'A message for a later round is dropped.',
    file: 'src/adapters/rounds-core.ts',
    find: 'if (round < this.state.round)',
    replace: 'if (round !== this.state.round)',
    killedBy: NETWORK,
  },
  {
    id: 'B11',
    sentence: 'The crash-fault quorum is used for Byzantine faults.',
    file: 'src/asynchronous/ben-or.ts',
    find: 'return { majority: (nodes + f) / 2, some: f + 1, many: (nodes + f) / 2 };',
    replace: 'return { majority: nodes / 2, some: 1, many: f };',
    killedBy: BEN_OR,
  },
  {
    id: 'A11',
    sentence: 'A broadcast is accepted when one loyal node may be ready for it.',
    file: 'src/asynchronous/reliable-broadcast.ts',
    find: '2 * count(echo, value) > nodes + f',
    replace: 'count(echo, value) > f',
    killedBy: BEN_OR,
  },
  {
    id: 'A12',
    sentence: 'A node that has decided stops sending and responding.',
    file: 'src/adapters/exchange-core.ts',
    find: 'return repeats ? [this.frameTo(sender, [])] : [];',
    replace: 'return [];',
    killedBy: EXCHANGE,
  },
  {
    id: 'B15',
    sentence: 'The coin is opened before the bits are confirmed.',
    file: 'src/asynchronous/binary-agreement.ts',
    find: 'if (received.length < enough) return nothing;\n      const share',
    replace: 'if (received.length < 1) return nothing;\n      const share',
    killedBy: AGREEMENT,
  },
  {
    id: 'A13',
    sentence: 'Coin shares are accepted without verification.',
    file: 'src/asynchronous/common-coin.ts',
    find: 'tagOf(shown.share, key) === shown.tags[me]',
    replace: 'shown.tags.length > me',
    killedBy: AGREEMENT,
  },
  {
    id: 'A14',
    sentence: 'A signer counts twice if it writes its number as a string.',
    file: 'src/adapters/rounds-core.ts',
    find: "typeof signature.by === 'number' ? options.nodes[signature.by] : undefined",
    replace: 'options.nodes[signature.by]',
    killedBy: NETWORK,
  },
  {
    id: 'A15',
    sentence: 'A write reuses the timestamp of an interrupted write.',
    file: 'src/quorum-register.ts',
    find: 'Math.max(believed, ...known) + 1',
    replace: 'believed + 1',
    killedBy: ['test/quorum-register.test.ts'],
  },
  {
    id: 'A16',
    sentence: 'A protocol can mutate a state that other executions share.',
    file: 'src/synchronous/validated-protocol.ts',
    find: 'frozen(protocol.hear(state, round, frozen(heard)))',
    replace: 'protocol.hear(state, round, heard)',
    killedBy: ['test/custom-protocols.test.ts'],
  },
];
