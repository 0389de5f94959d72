/** Scripted tests of protocol cores. The test controls message delivery, disk writes, crashes and time. */
export { type Change, duplicate, type Row, type Table, testInvalidMessages } from './invalid-messages.ts';
export { bytesOf, type ScenarioNode, snapshotInfo, textOf } from './node.ts';
export { type Envelope, type Filter, Scenario } from './scenario.ts';
