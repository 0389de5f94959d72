/** The properties ("laws") that every codec for untrusted input must satisfy, one per function. */
import { cuts, edited, flips, type Mutation, oversizedLengths, paddings, tails } from './mutations.ts';
import type { Random } from './random.ts';
import { sameBytes, type Trial } from './trial.ts';

/** A property's name and its test. */
export interface Property {
  readonly name: string;
  readonly check: <T>(trial: Trial<T>) => void;
}

/** The properties in test order. Properties of valid input come first. */
export const LAWS: readonly Property[] = [
  { name: 'an encoded value decodes to an equal value', check: roundTrips },
  { name: 'a value has one encoding', check: isCanonical },
  { name: 'encoded bytes are not modified by later calls', check: returnsOwnedBytes },
  { name: 'decoding works at any buffer offset and does not modify its input', check: readsInPlace },
  { name: 'truncated input is rejected', check: refusesCuts },
  { name: 'input with a flipped bit is rejected or decodes to another value', check: refusesFlips },
  { name: 'padded numbers are rejected or decode to another value', check: refusesPaddings },
  { name: 'oversized lengths are rejected before memory is allocated', check: refusesOversizedLengths },
  { name: 'trailing bytes are rejected', check: refusesTails },
  { name: 'random input is rejected or is a canonical encoding', check: refusesNoise },
  { name: 'randomly edited samples are rejected or are canonical encodings', check: refusesEdits },
];

function roundTrips<T>(trial: Trial<T>): void {
  for (const [i, { value, bytes }] of trial.samples().entries()) {
    trial.case(`round-trip/${i}`, bytes, (broken) => {
      if (!trial.equal(trial.decode(bytes.slice(), broken), value)) broken('decode returned a different value');
    });
  }
}

function isCanonical<T>(trial: Trial<T>): void {
  for (const [i, { value, bytes }] of trial.samples().entries()) {
    trial.case(`canonical/${i}`, bytes, (broken) => {
      if (!sameBytes(trial.encode(value, broken), bytes)) broken('encoding the value again returned different bytes');
      const decoded = trial.decode(bytes.slice(), broken);
      if (!sameBytes(trial.encode(decoded, broken), bytes)) {
        broken('encoding the decoded value returned different bytes');
      }
    });
  }
}

function returnsOwnedBytes<T>(trial: Trial<T>): void {
  const samples = trial.samples();
  for (const [i, { value, bytes }] of samples.entries()) {
    trial.case(`kept/${i}`, bytes, (broken) => {
      const kept = trial.encode(value, broken);
      for (const other of samples) trial.encode(other.value, broken);
      if (!sameBytes(kept, bytes)) broken('encoding other values modified the returned bytes');
    });
  }

  for (const [i, value] of (trial.codec.unencodable ?? []).entries()) {
    trial.case(`unencodable/${i}`, new Uint8Array(), (broken) => {
      let refused = false;
      try {
        trial.codec.encode(value);
      } catch {
        refused = true;
      }

      if (!refused) broken('encode accepted a value that it should reject');
      for (const good of samples) {
        if (!sameBytes(trial.encode(good.value, broken), good.bytes)) {
          broken('the encoding changed after a value was rejected');
        }
      }
    });
  }
}

function readsInPlace<T>(trial: Trial<T>): void {
  const before = 5;
  for (const [i, { value, bytes }] of trial.samples().entries()) {
    trial.case(`in-place/${i}`, bytes, (broken) => {
      const around = new Uint8Array(before + bytes.length + 11).fill(0xa5);
      around.set(bytes, before);
      const copy = around.slice();
      const decoded = trial.decode(new Uint8Array(around.buffer, before, bytes.length), broken);
      if (!trial.equal(decoded, value)) {
        broken(`decode returned a different value at offset ${before} of a larger buffer`);
      }
      if (!sameBytes(around, copy)) broken('decode changed its input');
    });
  }
}

function refusesCuts<T>(trial: Trial<T>): void {
  attackAll(trial, 'cut', cuts, trial.codec.openEnded === true);
}

function refusesFlips<T>(trial: Trial<T>): void {
  attackAll(trial, 'flip', flips, true);
}

function refusesPaddings<T>(trial: Trial<T>): void {
  attackAll(trial, 'padding', paddings, true);
}

function refusesOversizedLengths<T>(trial: Trial<T>): void {
  attackAll(trial, 'length', oversizedLengths, true);
}

function refusesTails<T>(trial: Trial<T>): void {
  attackAll(trial, 'tail', tails, trial.codec.openEnded === true);
}

function refusesNoise<T>(trial: Trial<T>): void {
  const random = trial.random();
  const { checksummed = false, inside } = trial.codec;
  const [sample] = trial.samples();
  for (let run = 0; run < trial.runs; run++) {
    const noise = random.bytes(128);
    trial.attack(`noise/${run}`, noise, !checksummed);
    if (inside !== undefined) trial.attack(`noise/${run}/inside`, inside.seal(noise, sample!.bytes), true);
  }
}

function refusesEdits<T>(trial: Trial<T>): void {
  const random = trial.random();
  const samples = trial.samples();
  const { checksummed = false, inside } = trial.codec;
  for (let run = 0; run < trial.runs; run++) {
    const { bytes } = random.pick(samples);
    const { bytes: other } = random.pick(samples);
    const edit = edited(bytes, other, random);
    // Edits can cancel out or reproduce another sample. The result is then valid, including its checksum.
    if (!samples.some((sample) => sameBytes(edit, sample.bytes))) trial.attack(`edit/${run}`, edit, !checksummed);
    if (inside === undefined) continue;
    const payload = edited(inside.open(bytes), inside.open(other), random);
    trial.attack(`edit/${run}/inside`, inside.seal(payload, bytes), true);
  }
}

/** Mutates every sample. If the format has a checksum, it also mutates the payload and recomputes the checksum. */
function attackAll<T>(
  trial: Trial<T>,
  id: string,
  mutate: (bytes: Uint8Array, random: Random) => Iterable<Mutation>,
  mayAccept: boolean,
): void {
  const { checksummed = false, inside } = trial.codec;
  for (const [i, { bytes }] of trial.samples().entries()) {
    for (const mutation of mutate(bytes, trial.random())) {
      if (!sameBytes(mutation.bytes, bytes)) {
        trial.attack(`${id}/${i}/${mutation.id}`, mutation.bytes, mayAccept && !checksummed);
      }
    }

    if (inside === undefined) continue;

    const payload = inside.open(bytes);
    for (const mutation of mutate(payload, trial.random())) {
      if (!sameBytes(mutation.bytes, payload)) {
        trial.attack(`${id}/${i}/inside/${mutation.id}`, inside.seal(mutation.bytes, bytes), mayAccept);
      }
    }
  }
}
