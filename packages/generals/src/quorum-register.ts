/**
 * A register with Byzantine servers: Malkhi and Reiter, *Byzantine Quorum Systems* (1998). Read and write quorums must
 * intersect in enough servers to outweigh the faulty ones:
 *
 *     kind            n         quorum            intersection   a reader accepts
 *     masking         4f + 1    ⌈(n+2f+1)/2⌉      2f + 1         the newest version that f + 1 servers report (§3)
 *     dissemination   3f + 1    ⌈(n+f+1)/2⌉       f + 1          the newest signed version (§4)
 *
 * A quorum must be reachable when f servers are silent, so it has at most n − f members. This gives the lower bound on
 * n.
 */
import { integerWithin, type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { subsets } from './adversary/exhaustive-search.ts';
import type { Value } from './synchronous/rounds.ts';
import { isValue } from './validation.ts';

const OPTION_NAMES: OptionNames<QuorumRegisterOptions> = { kind: true, nodes: true, traitors: true, quorum: true };

/**
 * The kind of Byzantine quorum system: `masking` outvotes faulty servers, and `dissemination` relies on signed values.
 */
export type QuorumKind = 'masking' | 'dissemination';

/** Options of {@link quorumRegister}. */
export interface QuorumRegisterOptions {
  /** `masking` for plain values, `dissemination` for values that their writer signs. */
  readonly kind: QuorumKind;
  /** The number of servers, 1..12. */
  readonly nodes: number;
  /** Number of Byzantine servers to tolerate (f). */
  readonly traitors: number;
  /**
   * Quorum size. A size above `nodes - traitors` is safe, but unreachable if the traitors are silent.
   *
   * @defaultValue ⌈(n + 2f + 1) / 2⌉ for `masking` and ⌈(n + f + 1) / 2⌉ for `dissemination`, but at most n − f
   */
  readonly quorum?: number;
}

/** A value and its write timestamp. */
export interface Version<V extends Value = Value> {
  readonly timestamp: number;
  readonly value: V;
}

/**
 * An execution in which a read misses the latest write: the write quorum, the read quorum, the traitors and the
 * responses.
 */
export interface Attack {
  readonly wrote: readonly number[];
  readonly read: readonly number[];
  readonly traitors: readonly number[];
  /** The responses, in the order of `read`. Version 2 overwrote version 1, and version 3 was never written. */
  readonly answers: readonly (Version | null)[];
  /** The version that the reader accepts, or null. */
  readonly believed: Version | null;
}

/** The stateless client-side rules of a Byzantine quorum register. */
export interface QuorumRegister {
  readonly quorum: number;
  /**
   * Returns the newest trustworthy version among a quorum's responses, or null. For `dissemination`, first discard the
   * responses without a valid signature.
   */
  read<V extends Value>(answers: readonly (Version<V> | null)[]): Version<V> | null;
  /**
   * Returns the version to write, newer than those in a quorum's responses (§3.2). It supports one writer at a time.
   * Unlike the paper, it ignores timestamps more than a million ahead of the accepted one, so that a faulty server
   * cannot exhaust the range.
   */
  write<V extends Value>(value: V, answers: readonly (Version<V> | null)[]): Version<V>;
  /** Searches all quorums, traitors and responses for a wrong read. Returns null if there is none. */
  attack(): Attack | null;
}

/**
 * Returns the read and write rules of a Byzantine quorum register.
 *
 * @throws TypeError or RangeError if an option is invalid.
 * @example
 * ```ts
 * import { quorumRegister } from '@dsys/generals';
 *
 * console.log(quorumRegister({ kind: 'masking', nodes: 5, traitors: 1 }).attack()); // → null
 * ```
 */
export function quorumRegister(options: QuorumRegisterOptions): QuorumRegister {
  const { kind, nodes, traitors: f } = resolveOptions('quorumRegister', options, OPTION_NAMES);
  if (kind !== 'masking' && kind !== 'dissemination') throw wrongType('kind', 'masking or dissemination', kind);

  integerWithin('nodes', nodes, 1, 12);
  integerWithin('traitors', f, 0, nodes - 1);
  const shared = kind === 'masking' ? 2 * f + 1 : f + 1;
  const usual = Math.min(Math.ceil((nodes + shared) / 2), nodes - f);
  const { quorum = usual } = options;
  integerWithin('quorum', quorum, 1, nodes);

  const vouchers = kind === 'masking' ? f + 1 : 1;

  const read = <V extends Value>(answers: readonly (Version<V> | null)[]): Version<V> | null => {
    checkAnswers(answers, quorum);
    const isVouched = (version: Version<V>): boolean =>
      answers.filter((each) => each?.timestamp === version.timestamp && each.value === version.value).length >=
      vouchers;
    return answers.reduce<Version<V> | null>(
      (best, each) => (each !== null && each.timestamp > (best?.timestamp ?? 0) && isVouched(each) ? each : best),
      null,
    );
  };

  const write = <V extends Value>(value: V, answers: readonly (Version<V> | null)[]): Version<V> => {
    if (!isValue(value)) throw wrongType('value', 'a string, number or boolean', value);
    const believed = read(answers)?.timestamp ?? 0;
    // Unconfirmed versions count too: an interrupted write leaves one, and its server keeps only the newest.
    const known = answers.map((each) => each?.timestamp ?? 0).filter((each) => each <= believed + MAX_AHEAD);
    return { value, timestamp: Math.max(believed, ...known) + 1 };
  };

  return { quorum, read, write, attack: () => findAttack({ kind, nodes, f, quorum }, read) };
}

/** More than any realistic number of consecutive interrupted writes. */
const MAX_AHEAD = 1_000_000;

function checkAnswers(answers: readonly (Version | null)[], quorum: number): void {
  if (!Array.isArray(answers)) throw wrongType('answers', 'a list', answers);
  if (answers.length < quorum) {
    throw outOfRange('answers', `a list of responses from at least ${quorum} servers`, answers.length);
  }
  for (const answer of answers) {
    if (answer !== null && !(Number.isSafeInteger(answer?.timestamp) && isValue(answer.value))) {
      throw wrongType('answers', 'a list whose items are { timestamp, value } or null', answer);
    }
  }
}

const OLD: Version = { timestamp: 1, value: 'old' };
const NEW: Version = { timestamp: 2, value: 'new' };
const INVENTED: Version = { timestamp: 3, value: 'invented' };

interface System {
  readonly kind: QuorumKind;
  readonly nodes: number;
  readonly f: number;
  readonly quorum: number;
}

/** Searches for an attack. By symmetry, it is sufficient to consider a write to the first quorum. */
function findAttack(
  { kind, nodes, f, quorum }: System,
  read: (answers: readonly (Version | null)[]) => Version | null,
): Attack | null {
  const wrote = Array.from({ length: quorum }, (_, server) => server);
  // All traitors return the same version, because splitting their votes only weakens the attack.
  const falseVersions = kind === 'masking' ? [OLD, INVENTED, null] : [OLD, null];
  for (const traitors of subsets(nodes, f)) {
    for (const servers of subsets(nodes, quorum)) {
      for (const falseVersion of falseVersions) {
        const answers = servers.map((server) =>
          traitors.includes(server) ? falseVersion : wrote.includes(server) ? NEW : OLD,
        );
        const believed = read(answers);
        if (believed?.timestamp !== NEW.timestamp) return { wrote, read: servers, traitors, answers, believed };
      }
    }
  }
  return null;
}
