import { isError } from '@dsys/codec';
import { codecLaws } from '@dsys/codec/testing';
import type { CoreOf } from '../protocol/core.ts';
import type { ProtocolTypes } from '../protocol/protocol-types.ts';
import { withoutIo } from './forbid-io.ts';
import type { ProtocolUnderTest } from './protocol-under-test.ts';
import { freeze, notPlain, serialize } from './serialize.ts';
import { Trial } from './trial.ts';
import { PropertyViolation, type Watch } from './watch.ts';

/** A property, and the function that checks it for one seed. */
export interface Property {
  readonly id: string;
  readonly name: string;
  check<V extends ProtocolTypes>(subject: ProtocolUnderTest<V>, seed: number): Trial<V>[];
}

/** Defines a property that is checked by hooks in a single trial. */
function watched(
  id: string,
  name: string,
  watch: <V extends ProtocolTypes>(subject: ProtocolUnderTest<V>, broken: (what: string) => never) => Watch<V>,
): Property {
  const broken = (what: string): never => {
    throw new PropertyViolation(id, what);
  };
  return { id, name, check: (subject, seed) => [new Trial(subject, seed, watch(subject, broken)).run()] };
}

/** Shows both strings around their first difference. */
function difference(a: string, b: string): string {
  let at = 0;
  while (a[at] === b[at]) at++;
  const from = Math.max(0, at - 40);
  return `…${a.slice(from, at + 60)}… versus …${b.slice(from, at + 60)}…`;
}

const named = <V extends ProtocolTypes>(core: CoreOf<V>, now: number): string =>
  core.fingerprint(now, (id) => `<${[...id].reverse().join('')}>`);

export const PROPERTIES: readonly Property[] = [
  watched('rules', 'the executor accepts all outputs, and the core never throws', () => ({})),

  watched('same', 'the same state and input give the same outputs and the same next state', (_, broken) => ({
    step(core, input, now) {
      const twin = core.clone();
      const [outputs, again] = [core.step(input, now), twin.step(input, now)];
      const [a, b] = [serialize(outputs), serialize(again)];
      if (a !== b) broken(`after ${serialize(input)}: ${difference(a, b)}`);
      const [next, other] = [core.fingerprint(now), twin.fingerprint(now)];
      if (next !== other) broken(`after ${serialize(input)}: ${difference(next, other)}`);
      if (core.deadline() !== twin.deadline()) broken(`after ${serialize(input)} the deadlines differ`);
      return outputs;
    },
  })),

  watched('apart', 'a clone is independent of its original', (_, broken) => ({
    step(core, input, now) {
      const before = core.fingerprint(now);
      const [twin, kept] = [core.clone(), core.clone()];
      if (twin.fingerprint(now) !== before) broken(`a clone differs: ${difference(before, twin.fingerprint(now))}`);
      twin.step(input, now);
      const after = core.fingerprint(now);
      if (after !== before) broken(`a clone was stepped, and its original changed: ${difference(before, after)}`);
      const outputs = core.step(input, now);
      const laterFingerprint = kept.fingerprint(now);
      if (laterFingerprint !== before) {
        broken(`a core was stepped, and its clone changed: ${difference(before, laterFingerprint)}`);
      }
      return outputs;
    },
  })),

  watched('kept', 'a core never modifies its inputs or earlier outputs', (_, broken) => {
    const seen: { readonly value: unknown; readonly text: string }[] = [];
    return {
      step(core, input, now) {
        const taken = serialize(input);
        let outputs: ReturnType<typeof core.step>;
        try {
          outputs = core.step(freeze(input), now);
        } catch (error) {
          // In every engine a write to a frozen object throws a TypeError.
          if (error instanceof TypeError) broken(`at ${taken}: ${error.message}`);
          throw error;
        }

        if (serialize(input) !== taken) broken(`at ${taken}: the core modified the input's bytes`);
        for (const { value, text } of seen) {
          if (serialize(value) !== text) broken(`at ${taken}: the core modified the earlier output ${text}`);
        }

        for (const output of outputs) seen.push({ value: freeze(output), text: serialize(output) });
        if (seen.length > 40) seen.splice(0, seen.length - 40);
        return [...outputs];
      },
    };
  }),

  watched('names', 'a fingerprint is deterministic and renames node IDs on request', (_, broken) => ({
    step(core, input, now) {
      const outputs = core.step(input, now);
      const text = core.fingerprint(now);
      if (core.fingerprint(now) !== text) broken('two calls returned different fingerprints');
      const same = core.fingerprint(now, (id) => id);
      if (same !== text) broken(`with the identity renaming: ${difference(text, same)}`);
      const left = /~[A-Z][a-z]+~/.exec(named(core, now).replaceAll(/<~[a-zA-Z]+~>/g, ''));
      if (left !== null) broken(`the node ID ${left[0]} was not renamed`);
      return outputs;
    },
  })),

  watched('world', 'a core uses no clock, timer or outside randomness', () => ({
    step: (core, input, now) => withoutIo('world', () => core.step(input, now)),
    recover: (recover) => withoutIo('world', () => recover()),
  })),

  watched('deadline', 'a timeout advances the deadline', () => ({})),
  watched('refs', 'only pending refs get a response, at most once each', () => ({})),
  watched('entries', 'every node applies the same entry at an index, despite crashes', () => ({})),

  watched('recovery', 'recover builds equal cores from records with equal `fingerprintRecords`', (subject, broken) => {
    const cores = new Map<string, string>();
    return {
      recover(recover, recovery, records) {
        const probe = () => {
          const { core, outputs } = recover({ boot: 1, now: 0 });
          return `${core.fingerprint(0)} ${serialize(outputs)}`;
        };

        const core = probe();
        if (probe() !== core) broken('the same records produced two different cores');
        const key = `${recovery.id} ${recovery.snapshots.join()} ${subject.protocol.fingerprintRecords(records)}`;
        const before = cores.get(key);
        if (before !== undefined && before !== core) {
          broken(`records with equal fingerprints produced different cores: ${difference(before, core)}`);
        }

        cores.set(key, core);
        return recover();
      },
    };
  }),

  watched('compaction', 'a compacted log recovers to the same state as the full log', ({ protocol }, broken) => ({
    compacted(before, after) {
      const [all, left] = [protocol.fingerprintRecords(before), protocol.fingerprintRecords(after)];
      if (all !== left) broken(difference(all, left));
    },
  })),

  {
    id: 'messages',
    name: 'messages survive encoding, and malformed input is rejected',
    check(subject, seed) {
      const { protocol } = subject;
      const samples = new Map<string, unknown>();

      const sent = (message: unknown) => {
        if (samples.size < 12) samples.set(serialize(message), message);
      };

      const trial = new Trial(subject, seed, { sent }).run();
      if (samples.size === 0) return [trial];

      const codec = { encode: protocol.encodeMessage, decode: protocol.decodeMessage, samples: [...samples.values()] };
      for (const property of codecLaws<unknown>(codec, { seed, runs: 200 })) {
        try {
          property.check();
        } catch (error) {
          trial.fault ??= {
            property: 'messages',
            what: isError(error) ? error.message : String(error),
            cause: error,
          };
        }
      }

      return [trial];
    },
  },

  {
    id: 'repeats',
    name: 'a run is reproducible and independent of its start time',
    check(subject, seed) {
      const later = subject.carriesTime === true ? 0 : 1_000_000_007;
      const [first, again] = [new Trial(subject, seed).run(), new Trial(subject, seed, {}, later).run()];
      const [a, b] = [first.trace.join('\n'), again.trace.join('\n')];
      if (a !== b) again.fault ??= { property: 'repeats', what: difference(a, b), cause: null };
      return [first, again];
    },
  },

  {
    id: 'options',
    name: 'options are plain data',
    check(subject, seed) {
      const trial = new Trial(subject, seed);
      const what = notPlain(subject.options(trial.ids, trial.ids[0]!), 'options');
      if (what !== null) trial.fault = { property: 'options', what, cause: null };
      return [trial];
    },
  },

  {
    id: 'progress',
    name: 'without faults, a proposed command is applied',
    check(subject, seed) {
      const trial = new Trial(subject, seed).run();
      if (subject.appliesProposals !== false && trial.fault === null && trial.appliedCount === 0) {
        trial.fault = { property: 'progress', what: 'nothing was applied in 400 ms without faults', cause: null };
      }
      return [trial];
    },
  },
];
