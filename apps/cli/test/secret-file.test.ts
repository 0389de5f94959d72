import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { linesOf, secretsIn } from '../src/shared/secret-file.ts';

function fileWith(contents: string | Uint8Array): string {
  const { path: dir, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-secret-'));
  onTestFinished(remove);
  writeFileSync(join(dir, 'secret'), contents);
  return join(dir, 'secret');
}

const TEXT = '\ufeff# Managed by Ansible. Do not edit.\r\n\r\n  first \r\nc2Vjb25kIQ==\r\n';

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-16LE', Buffer.from(TEXT, 'utf16le')],
  ['UTF-16BE', Buffer.from(TEXT, 'utf16le').swap16()],
])('a secret file in %s yields its secrets without comments and blank lines', (_, bytes) => {
  expect(secretsIn(fileWith(bytes))).toEqual(['first', 'c2Vjb25kIQ==']);
});

test.each([
  ['first\n\nThis file is managed by Ansible.\n', /line 3 of .*secret is not a secret, because it contains spaces/],
  ['DSYS_SECRET=first\n', /line 1 of .*NAME=value/],
  ['# first\n', /does not contain a secret/],
])('the secret file %j is refused', (text, message) => {
  expect(() => secretsIn(fileWith(text))).toThrow(message);
});

test('a password keeps its spaces and a leading #', () => {
  expect(linesOf(fileWith('\ufeff\n# pass word \n\n'))).toEqual([{ text: '# pass word ', number: 2 }]);
});
