/** Rejects nonstandard terms in documentation, comments and strings, and names the standard term to use instead. */
import type { Finding } from '../check.js';
import type { Repository } from '../workspace.js';

const DENIED: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/\b(?:the|a|its) door\b/i, 'request handler, admission or argument validation'],
  [/\boperators?['’]s? face/i, 'admin API'],
  [/\bmuseums?\b/i, 'mutation tests'],
  [/\bplanted faults?\b/i, 'mutant or injected bug'],
  [/\bblind seeds?\b/i, 'randomized simulation'],
  [/\bpatience\b/i, 'timeout'],
  [/\bstand-ins?\b/i, 'fallback node'],
  [/\b(?:in|at|of) peace\b/i, 'fault-free phase'],
  [/\btwo stories\b/i, 'equivocation'],
  [/\bmerges? by (?:itself|themselves)\b/i, 'CRDT'],
  [/\bmemory twin\b/i, 'in-memory implementation'],
  [/\bwhy so\b/i, 'design rationale'],
];

/** Files that are not checked: generated files, released programs and data, and this rule and its test. */
const EXEMPT = /\/(?:vectors|fixtures|golden)\/|\/api\.md$|terminology(?:\.test)?\.ts$/;

/** PBFT's clients sign this text, so it cannot change. */
const SIGNED_TEXT = "'dsys-pbft client at the door'";

/** Returns one finding per nonstandard term. Code spans are exempt. */
export function standardTerminology(repository: Repository): Finding[] {
  const findings: Finding[] = [];
  for (const file of repository.files) {
    if (!/\.(?:md|ts|mjs|vue)$/.test(file) || EXEMPT.test(file)) continue;

    for (const [index, line] of repository.text(file).split('\n').entries()) {
      if (line.includes(SIGNED_TEXT)) continue;
      const prose = line.replace(/`[^`\s]*`/g, '');
      for (const [pattern, replacement] of DENIED) {
        const term = pattern.exec(prose)?.[0];
        if (term !== undefined) {
          findings.push({ at: `${file}:${index + 1}`, what: `"${term}" is nonstandard`, todo: `write ${replacement}` });
        }
      }
    }
  }
  return findings;
}
