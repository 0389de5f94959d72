import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { describe, expect, onTestFinished, test } from 'vitest';
import { thrownError } from '../../src/replicated/thrown-errors.ts';
import { noteFileIn } from '../../src/service/diagnostics/note-file.ts';
import { type NoteFile, PoisonDetector } from '../../src/service/diagnostics/poison-detector.ts';
import { programmingErrorLog } from '../../src/service/diagnostics/programming-errors.ts';

describe('poison calls', () => {
  function directory() {
    const dir = newFolder('dsys-note-');
    let file: NoteFile | undefined;
    /** Starts a member, which completes some calls, and is then killed in another one. */
    function start(completed: number[] = [], killedIn?: number) {
      const codes: unknown[] = [];
      // The previous process has ended, which closes its files. On Windows, an open file can outlast its deletion.
      file?.close();
      file = noteFileIn(dir);
      onTestFinished(file.close);
      const detector = new PoisonDetector(file, 'n1', (_level, _message, { code }) => code && codes.push(code));
      for (const index of completed) {
        detector.begin({ subject: 'add', index });
        detector.end();
      }
      if (killedIn !== undefined) detector.begin({ subject: 'add', index: killedIn });
      return { codes, detector };
    }
    return { start, path: join(dir, 'running-call') };
  }

  test('a call is blamed after two starts have ended in it, until it completes', () => {
    const { start } = directory();
    expect(start([1], 2).codes).toEqual([]);
    expect(start([1], 2).codes).toEqual(['interrupted-call']);
    expect(start([1, 2]).codes).toEqual(['poison-call']);
    expect(start().codes).toEqual([]);
  });

  test('kills in different calls blame none of them', () => {
    const { start } = directory();
    for (const index of [1_000, 2, 3]) start([], index);
    expect(start().codes).toEqual(['interrupted-call']);
  });

  test('a start that ends before the call neither counts nor erases the note', () => {
    const { start } = directory();
    start([1], 2);
    start([1]);
    start([1]).detector.close();
    expect(start([1], 2).codes).toEqual(['interrupted-call']);
    expect(start().codes).toEqual(['poison-call']);
  });

  test('catching up ends the notes, and removes the file', () => {
    const { start, path } = directory();
    start([], 2);
    const { detector } = start();
    detector.finish();
    expect([detector.isActive, existsSync(path)]).toEqual([false, false]);
  });

  test.each([
    '\0\0',
    'null',
    '{"version":2,"starts":2,"call":{"subject":"add","index":1}}',
    '{"version":1,"starts":2,"call":{"subject":"add","index":"x"}}',
  ])('the note %j is ignored', (text) => {
    const { start, path } = directory();
    writeFileSync(path, text);
    expect(start().codes).toEqual([]);
  });

  test('a note that cannot be read or written does not prevent a start', () => {
    const { start, path } = directory();
    mkdirSync(path);
    expect(() => start([1, 2]).detector.finish()).not.toThrow();
  });
});

describe('programming errors', () => {
  function member() {
    const lines: object[] = [];
    let nowMs = 0;
    const listener = programmingErrorLog('n1', (_level, _message, fields) => lines.push(fields), { now: () => nowMs });
    function run(command: () => unknown, name = 'add', atMs = 0) {
      nowMs = atMs;
      try {
        command();
      } catch (error) {
        listener(name, thrownError(error), error);
      }
      return lines;
    }
    return run;
  }
  const typo = () => undefined.length;

  test.each([typo, () => JSON.parse(''), () => new Array(-1), () => BigInt(0.5), () => Buffer.from(1)])(
    '%s is logged with its stack',
    (command) => expect(member()(command)).toMatchObject([{ stack: expect.stringContaining('diagnostics') }]),
  );

  test.each([
    new Error('Division by zero'),
    new RangeError('Invalid amount'),
    Object.assign(new TypeError('not a number'), { code: 'bad-amount' }),
    'sold out',
  ])('the refusal %s is not logged', (error) => {
    const refuse = () => {
      throw error;
    };
    expect(member()(refuse)).toEqual([]);
  });

  test('each function gets one line in ten seconds, which counts the suppressed errors', () => {
    const run = member();
    for (const atMs of [0, 1, 9_999, 10_000]) run(typo, 'add', atMs);
    expect(run(typo, 'take', 10_000)).toMatchObject([{ suppressed: 0 }, { suppressed: 2 }, { command: 'take' }]);
  });
});
