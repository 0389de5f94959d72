/** Detects non-text files by their magic bytes, and suggests how to convert them to lines. */
import { type CommandError, inputError } from './exit.js';

interface Kind {
  readonly magic: RegExp;
  readonly what: string;
  /** How to make lines of the file, as a sentence. FILE stands for its name. */
  readonly remedy: string;
}

/** The kinds of files. `magic` tests the first bytes, each as one character. */
const KINDS: readonly Kind[] = [
  packed(/^\x28\xb5\x2f\xfd/, 'zstd', 'zstd -dc FILE'),
  packed(/^BZh[1-9](?:1AY&SY|\x17rE8P\x90)/, 'bzip2', 'bzip2 -dc FILE'),
  packed(/^\xfd7zXZ\0/, 'xz', 'xz -dc FILE'),
  packed(/^\x04\x22\x4d\x18/, 'lz4', 'lz4 -dc FILE'),
  packed(/^\x1f\x9d/, 'compress', 'gzip -dc FILE'),
  packed(/^7z\xbc\xaf\x27\x1c/, '7-Zip', '7z e -so FILE'),
  {
    magic: /^PK\x03\x04/,
    what: 'a ZIP archive, perhaps a document of Excel or Word',
    remedy: 'Save a table as CSV UTF-8 or as text. To read the files of an archive: unzip -p FILE | dsys …',
  },
  {
    magic: /^\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1/,
    what: 'a document of an old Excel or Word',
    remedy: 'Save it as CSV UTF-8 or as text.',
  },
  { magic: /^\{\\rtf/, what: 'a document in RTF', remedy: 'Save it as plain text.' },
  { magic: /^%PDF-/, what: 'a PDF', remedy: 'Save its text: pdftotext FILE - | dsys …' },
  {
    magic: /^.{257}ustar/s,
    what: 'a tar archive',
    remedy: 'Read the files in it: tar -xOf FILE | dsys …',
  },
  {
    magic: /^SQLite format 3\0/,
    what: 'a database of SQLite',
    remedy: 'Select the column: sqlite3 FILE "SELECT …" | dsys …',
  },
  {
    magic: /^\xe4sys/,
    what: 'a sketch, a filter or a ring of @dsys',
    remedy: 'Name a sketch without --keys: dsys distinct FILE. To see what the file is: dsys explain FILE.',
  },
  {
    magic: /^(?:\xff\xfe\0\0|\0\0\xfe\xff)/,
    what: 'text in UTF-32',
    remedy: 'Save it as UTF-8: iconv -f UTF-32 -t UTF-8 FILE | dsys …',
  },
];

function packed(magic: RegExp, program: string, call: string): Kind {
  return { magic, what: `compressed by ${program}`, remedy: `Decompress it in a pipe: ${call} | dsys …` };
}

/** Returns the error for a file with these first bytes, or undefined when it may be text. */
export function notText(name: string, head: Uint8Array): CommandError | undefined {
  const first = Buffer.from(head.subarray(0, HEAD_BYTES)).toString('latin1');
  const kind = KINDS.find(({ magic }) => magic.test(first));
  if (kind === undefined) return undefined;
  return inputError(`${name} is ${kind.what}, not lines of text`, kind.remedy.replaceAll('FILE', name));
}

/** Offset of the end of the tar magic string. */
const HEAD_BYTES = 262;
