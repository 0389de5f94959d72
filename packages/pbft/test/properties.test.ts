/** The laws that take one look at each step. `properties.long.ts` has them all, with more seeds. */
import { protocolCases } from '@dsys/core/testing';
import { expect, test } from 'vitest';
import { subject } from './properties.js';

const QUICK = /nothing is thrown|recover is a function|what a compaction leaves|options are plain/;

const quick = protocolCases(subject, { seeds: 1 }).filter(({ name }) => QUICK.test(name));
for (const { name, run } of quick) test(name, run);

test('four laws are quick', () => expect(quick).toHaveLength(4));
