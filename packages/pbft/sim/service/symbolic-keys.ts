/** Replaces Ed25519 in this process, because it would take nine tenths of a simulation's time. */
import { PublicKey, SigningKey } from '../../src/keys/index.ts';
import { symbolic } from '../symbolic.ts';

const parse = PublicKey.from;
const { sign } = SigningKey.prototype;
const { verify } = PublicKey.prototype;
const parsed = new Map<string, PublicKey>();

export function useRealKeys(): void {
  SigningKey.prototype.sign = sign;
  PublicKey.prototype.verify = verify;
  PublicKey.from = parse;
}

export function useSymbolicKeys(): void {
  SigningKey.prototype.sign = function (text) {
    return symbolic(`${this.publicKey}`, text);
  };
  PublicKey.prototype.verify = function (text, signature) {
    return Buffer.compare(symbolic(`${this}`, text), signature) === 0;
  };
  PublicKey.from = (key) => {
    if (!parsed.has(`${key}`)) parsed.set(`${key}`, parse(key));
    return parsed.get(`${key}`)!;
  };
}
