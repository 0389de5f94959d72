import { readFileSync } from 'node:fs';
import { cpus } from 'node:os';

/** Server CPU generations by family and model in `/proc/cpuinfo`. Virtual machines often report only the brand name. */
const GENERATIONS: readonly [vendor: string, family: number, from: number, to: number, name: string][] = [
  ['AuthenticAMD', 23, 0x00, 0x2f, 'Zen 1'],
  ['AuthenticAMD', 23, 0x30, 0xff, 'Zen 2'],
  ['AuthenticAMD', 25, 0x00, 0x0f, 'Zen 3'],
  ['AuthenticAMD', 25, 0x10, 0x1f, 'Zen 4'],
  ['AuthenticAMD', 25, 0x20, 0x5f, 'Zen 3'],
  ['AuthenticAMD', 25, 0x60, 0xaf, 'Zen 4'],
  ['AuthenticAMD', 26, 0x00, 0xff, 'Zen 5'],
  ['GenuineIntel', 6, 79, 79, 'Broadwell'],
  ['GenuineIntel', 6, 85, 85, 'Skylake or Cascade Lake'],
  ['GenuineIntel', 6, 106, 108, 'Ice Lake'],
  ['GenuineIntel', 6, 143, 143, 'Sapphire Rapids'],
  ['GenuineIntel', 6, 207, 207, 'Emerald Rapids'],
  ['GenuineIntel', 6, 173, 174, 'Granite Rapids'],
];

/** The name of the processor with its generation, since ratios differ from one to the next. */
export function processor(): string {
  const model = cpus()[0]?.model.trim() ?? 'unknown processor';
  try {
    return `${model} (${generationOf(readFileSync('/proc/cpuinfo', 'utf8'))})`;
  } catch {
    return model; // Not Linux. On other systems, the model name includes the generation.
  }
}

/** The generation, or family and model where it is not listed. */
export function generationOf(cpuinfo: string): string {
  const field = (name: string): string => new RegExp(`^${name}\\s*: (.*)$`, 'm').exec(cpuinfo)?.[1] ?? 'unknown';
  const [vendor, family, model] = [field('vendor_id'), Number(field('cpu family')), Number(field('model'))];
  const known = GENERATIONS.find(
    ([rowVendor, rowFamily, from, to]) => rowVendor === vendor && rowFamily === family && from <= model && model <= to,
  );
  return known?.[4] ?? `family ${field('cpu family')}, model ${field('model')}`;
}
