/**
 * The JSON format of the lean class. It lists the state as numbers, because the binary format and base64 would make the
 * lean bundle much larger. Exactly one of `hashes`, `tokens` and `registers` is present.
 */
import { jsonIntegers, wrongType } from '@dsys/codec';
import { NONE, Registers, registerValues } from '../hyperloglog/registers.ts';
import { Hashes, sortedTokens, Tokens } from '../hyperloglog/sparse.ts';
import type { HashSource, Parts } from '../hyperloglog/state.ts';

export const toLeanJson = ({ precision, hash, hashes, tokens, registers }: Parts): object => ({
  kind: 'dsys-lean-hll',
  version: 1,
  precision,
  hash,
  ...(hashes && { hashes: [...hashes.lanes.subarray(0, 2 * hashes.count)] }),
  ...(tokens && { tokens: [...sortedTokens(tokens)] }),
  // `JSON.stringify` writes an invalidated martingale (NaN) as null.
  ...(registers && { registers: [...registerValues(registers)], martingale: registers.martingale }),
});

/** Rebuilds the state. It checks only the types and lengths of the fields. */
export function fromLeanJson(json: Readonly<Record<string, unknown>>, precision: number, hash: HashSource): Parts {
  const parts: Parts = { precision, hash, hashes: null, tokens: null, registers: null };
  if ('hashes' in json) {
    const lanes = jsonIntegers('json.hashes', json['hashes'], 0xffff_ffff);
    if (lanes.length % 2 !== 0) throw wrongType('json.hashes.length', 'even', lanes.length);
    parts.hashes = new Hashes(lanes.length / 2);
    for (let i = 0; i < lanes.length; i += 2) parts.hashes.push(lanes[i]!, lanes[i + 1]!);
  } else if ('tokens' in json) {
    parts.tokens = new Tokens();
    // The table cannot hold 2^32 − 1, which is not a valid token.
    for (const token of jsonIntegers('json.tokens', json['tokens'], 0xffff_fffe)) parts.tokens.add(token);
  } else {
    const ranks = jsonIntegers('json.registers', json['registers'], 63);
    if (ranks.length !== 2 ** precision) throw wrongType('json.registers.length', `${2 ** precision}`, ranks.length);
    const martingale = json['martingale'] ?? NONE;
    if (typeof martingale !== 'number') throw wrongType('json.martingale', 'a number or null', martingale);
    parts.registers = new Registers(precision);
    for (const [index, rank] of ranks.entries()) parts.registers.raise(index, rank);
    parts.registers.martingale = martingale;
  }
  return parts;
}
