/**
 * A register on servers of which some lie: Malkhi and Reiter, *Byzantine Quorum Systems* (1998). A client writes to a quorum
 * and reads from a quorum. Two quorums must share so many servers that the truth gets through:
 *
 *     kind            n         quorum            two quorums share   a reader believes
 *     masking         4f + 1    ⌈(n+2f+1)/2⌉      2f + 1              the newest version that f + 1 servers report (§3)
 *     dissemination   3f + 1    ⌈(n+f+1)/2⌉       f + 1               the newest version that is signed (§4)
 *
 * A quorum must also be found when f servers are silent, so it has n − f members at most. That is why n can't be smaller.
 */
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { checkInteger, isValue } from './checked.js';
import { subsets } from './every.js';
import type { Value } from './rounds.js';

const OPTION_NAMES: OptionNames<QuorumRegisterOptions> = { kind: true, nodes: true, traitors: true, quorum: true };

/** The two ways to hide lies: by numbers, or by signatures. */
export type QuorumKind = 'masking' | 'dissemination';

/** The servers, and how many of them may lie. */
export interface QuorumRegisterOptions {
  /** `masking` for plain values, `dissemination` for values that their writer signs. */
  readonly kind: QuorumKind;
  /** The number of servers, 1..12. */
  readonly nodes: number;
  /** The number of lying servers that it is to withstand, the paper's f. */
  readonly traitors: number;
  /**
   * The size of a quorum. Default: the table's, but never more than nodes − traitors. A larger one deceives nobody, and can't be
   * reached while the traitors are silent.
   */
  readonly quorum?: number;
}

/** A value with its place in the order of writes. */
export interface Version<V extends Value = Value> {
  readonly timestamp: number;
  readonly value: V;
}

/** An execution in which a reader is deceived: the servers that a write reached, those that were read, and their answers. */
export interface Attack {
  readonly wrote: readonly number[];
  readonly read: readonly number[];
  readonly traitors: readonly number[];
  /** By server, in the order of `read`. Version 1 was overwritten by version 2, and nobody ever wrote version 3. */
  readonly answers: readonly (Version | null)[];
  /** The version that the reader believes; null where it believes none. */
  readonly believed: Version | null;
}

/** The rules of a register. It holds no state: the servers do. */
export interface QuorumRegister {
  readonly quorum: number;
  /**
   * The newest version to believe among the answers of a quorum, null for none. For `dissemination` leave out first what
   * isn't signed by the writer.
   */
  read<V extends Value>(answers: readonly (Version<V> | null)[]): Version<V> | null;
  /**
   * The version to send to a quorum, newer than any that this quorum answered (§3.2). One writer at a time. Differs from the paper:
   * a timestamp more than a million ahead of the believed one is a lie, and left out, or one server could use up all numbers.
   */
  write<V extends Value>(value: V, answers: readonly (Version<V> | null)[]): Version<V>;
  /** Tries all quorums, traitors and lies. Null where no reader can be deceived. */
  attack(): Attack | null;
}

/** The rules of a register for these servers. Throws `TypeError` or `RangeError`. */
export function quorumRegister(options: QuorumRegisterOptions): QuorumRegister {
  const { kind, nodes, traitors: f } = resolveOptions('quorumRegister', options, OPTION_NAMES);
  if (kind !== 'masking' && kind !== 'dissemination') throw wrongType('kind', 'masking or dissemination', kind);
  checkInteger('nodes', nodes, 1, 12);
  checkInteger('traitors', f, 0, nodes - 1);
  const shared = kind === 'masking' ? 2 * f + 1 : f + 1;
  const usual = Math.min(Math.ceil((nodes + shared) / 2), nodes - f);
  const { quorum = usual } = options;
  checkInteger('quorum', quorum, 1, nodes);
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
    // Versions that nobody vouches for count too: a write that was broken off leaves one, and its server keeps the newest.
    const known = answers.map((each) => each?.timestamp ?? 0).filter((each) => each <= believed + MOST_AHEAD);
    return { value, timestamp: Math.max(believed, ...known) + 1 };
  };
  return { quorum, read, write, attack: () => deceive({ kind, nodes, f, quorum }, read) };
}

/** More writes than will ever be broken off in a row. */
const MOST_AHEAD = 1_000_000;

function checkAnswers(answers: readonly (Version | null)[], quorum: number): void {
  if (!Array.isArray(answers)) throw wrongType('answers', 'a list', answers);
  if (answers.length < quorum) throw outOfRange('answers', `those of ${quorum} servers`, answers.length);
  for (const answer of answers)
    if (answer !== null && !(Number.isSafeInteger(answer?.timestamp) && isValue(answer.value)))
      throw wrongType('answers', 'versions with a timestamp and a value', answer);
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

/** All servers have the old version, the first quorum has the new one: any other is that one with the names changed. */
function deceive(
  { kind, nodes, f, quorum }: System,
  read: (answers: readonly (Version | null)[]) => Version | null,
): Attack | null {
  const wrote = Array.from({ length: quorum }, (_, server) => server);
  // All traitors tell one story: any other gives each version fewer vouchers.
  const stories = kind === 'masking' ? [OLD, INVENTED, null] : [OLD, null];
  for (const traitors of subsets(nodes, f))
    for (const servers of subsets(nodes, quorum))
      for (const story of stories) {
        const answers = servers.map((server) =>
          traitors.includes(server) ? story : wrote.includes(server) ? NEW : OLD,
        );
        const believed = read(answers);
        if (believed?.timestamp !== NEW.timestamp) return { wrote, read: servers, traitors, answers, believed };
      }
  return null;
}
