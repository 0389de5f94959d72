import { protocolCases } from '@dsys/core/testing';
import { test } from 'vitest';
import { subject } from './properties.ts';

const seeds = Math.ceil(5 * Math.min(1, Number(process.env['DSYS_SCALE'])));

for (const { name, run } of protocolCases(subject, { seeds })) test(name, { timeout: 600_000 }, run);
