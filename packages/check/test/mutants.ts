// biome-ignore-all lint/suspicious/noTemplateCurlyInString: patches are text, and a placeholder in them is the source's own.
import type { Mutant } from '@dsys/mutation-kit';

const LINEARIZABLE = ['test/linearizable.test.ts'];
const HISTORY = ['test/history.test.ts'];
const EXPLORE = ['test/explore.test.ts'];

/** Mutation tests: bugs in the checkers, such as accepting every history. */
export const mutants: readonly Mutant[] = [
  {
    id: 'K1',
    sentence: 'Real time is ignored: an operation may take effect after its response.',
    file: 'src/search.ts',
    find: 'if (list.isAnswer(this.at)) {',
    replace: 'if (list.isAnswer(this.at) && list.next(this.at) < this.at) {',
    killedBy: LINEARIZABLE,
  },
  {
    id: 'K2',
    sentence: 'The search cache is keyed by state only, without the linearized operations.',
    file: 'src/search.ts',
    find: '${overwriteMarker}${this.done.text()}${stateText(',
    replace: '${overwriteMarker}${stateText(',
    killedBy: LINEARIZABLE,
  },
  {
    id: 'K3',
    sentence: 'An open operation must take effect.',
    file: 'src/search.ts',
    find: 'while (this.answersLeft > 0) {',
    replace: 'while (this.answersLeft > 0 || this.order().length < this.operations.length) {',
    killedBy: LINEARIZABLE,
  },
  {
    id: 'K4',
    sentence: 'A failed operation is treated as having an unknown outcome.',
    file: 'src/history.ts',
    find: "else if (completion?.type !== 'fail') {",
    replace: 'else {',
    killedBy: HISTORY,
  },
  {
    id: 'K5',
    sentence: 'A search that reaches its limit is reported as complete.',
    file: 'src/explore.ts',
    find: 'isComplete: this.violation === null && this.waiting === 0 && !this.isCut,',
    replace: 'isComplete: this.violation === null,',
    killedBy: EXPLORE,
  },
  {
    id: 'K6',
    sentence: 'Initial states are not checked.',
    file: 'src/explore.ts',
    find: '    this.judge(state, id);',
    replace: '    if (from !== -1) this.judge(state, id);',
    killedBy: EXPLORE,
  },
  {
    id: 'K7',
    sentence: 'The symmetry option is ignored.',
    file: 'src/explore.ts',
    find: 'this.fingerprint = options.symmetry ?? ',
    replace: 'this.fingerprint = ',
    killedBy: EXPLORE,
  },
  {
    id: 'K8',
    sentence: 'Only the first key is searched.',
    file: 'src/linearizable.ts',
    find: 'for (const [key, operations] of byKey) this.parts.push(',
    replace: 'for (const [key, operations] of [...byKey].slice(0, 1)) this.parts.push(',
    killedBy: LINEARIZABLE,
  },
  {
    id: 'K9',
    sentence: 'The search cache keeps the path that has used more open operations.',
    file: 'src/search.ts',
    find: '(subset & spent) === subset',
    replace: '(subset & spent) === spent',
    killedBy: LINEARIZABLE,
  },
  {
    id: 'K10',
    sentence: 'A queued state is recomputed along the wrong path.',
    file: 'src/frontier.ts',
    find: '?.id === id;',
    replace: ' !== undefined;',
    killedBy: EXPLORE,
  },
  {
    id: 'K11',
    sentence: 'A group of a write and its reads may take effect while another holds the register.',
    file: 'src/unique-writes.ts',
    find: 'if (mustWait && group.firstEnd < holder.lastStart)',
    replace: 'if (mustWait && group.firstEnd < holder.firstEnd)',
    killedBy: ['test/unique-writes.test.ts'],
  },
  {
    id: 'K12',
    sentence: 'A read may return a value that was written after its response.',
    file: 'src/unique-writes.ts',
    find: 'if (group.write !== null && read.end < group.write.start)',
    replace: 'if (group.write !== null && read.end < 0)',
    killedBy: ['test/unique-writes.test.ts'],
  },
  {
    id: 'K13',
    sentence: 'A history is cut at an overwrite that depends on the previous state.',
    file: 'src/explain.ts',
    find: 'if (!areOverwritesBlind(model, reached)) return contradiction;',
    replace: '',
    killedBy: ['test/long-witness.test.ts'],
  },
  {
    id: 'K14',
    sentence: 'A history is truncated without a search, and loses a response that the violation needs.',
    file: 'src/explain.ts',
    find: 'return cutAfter(operations, endsOf(reached).at(-1)!);',
    replace: 'return cutAfter(operations, blockedAt);',
    killedBy: ['test/long-witness.test.ts'],
  },
];
