/** The quick protocol conformance tests. `properties.long.ts` runs all of them, with more seeds. */
import { protocolCases } from '@dsys/core/testing';
import { expect, test } from 'vitest';
import { subject } from './properties.js';

const QUICK = /nothing is thrown|recover is a function|what a compaction leaves|options are plain/;

const quick = protocolCases(subject, { seeds: 1 }).filter(({ name }) => QUICK.test(name));
for (const { name, run } of quick) test(name, run);

test('four conformance tests are selected', () => expect(quick).toHaveLength(4));
