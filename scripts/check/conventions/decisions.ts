/** Checks that a reader of the code can find each decision record, and that each record which a comment names exists. */
import { posix } from 'node:path';
import type { Finding } from '../check.ts';
import type { Repository } from '../workspace.ts';

const RECORD = /^docs\/decisions\/\d{4}-[^/]+\.md$/;
const SEARCHED = /\.(?:[cm]?[jt]s|md)$/;
const EXEMPT = /^docs\/decisions\/|^\.changeset\/|\/CHANGELOG\.md$|^tests\/tooling\/|\/test\/vectors\//;
/** It matches both a path in a comment and a relative link in Markdown. */
const REFERENCE = /decisions\/\d{4}-[\w-]+\.md/g;

/** Returns one finding per record that nothing outside its folder refers to, and per comment that names a missing one. */
export function decisionsAreLinked({ files, text }: Repository): Finding[] {
  const records = new Set(files.filter((file) => RECORD.test(file)));
  const linked = new Set<string>();
  const findings: Finding[] = [];

  for (const file of files.filter((file) => SEARCHED.test(file) && !EXEMPT.test(file))) {
    for (const reference of text(file).match(REFERENCE) ?? []) {
      const record = posix.join('docs', reference);
      linked.add(record);
      // `links.ts` reports the broken links of Markdown files.
      if (!records.has(record) && !file.endsWith('.md')) {
        findings.push({ at: file, what: `names ${record}, which does not exist`, todo: 'correct the path' });
      }
    }
  }

  for (const record of records) {
    if (linked.has(record)) continue;
    const todo = 'name its path in the header comment of the code that it explains, or delete it if it no longer holds';
    findings.push({ at: record, what: 'nothing outside its folder refers to this record', todo });
  }
  return findings;
}
