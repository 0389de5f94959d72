/** Detects non-text files by their magic bytes, and suggests how to convert them to lines. */
import { type CommandError, inputError } from './exit.js';

interface Kind {
  readonly begins: RegExp;
  readonly what: string;
  /** How to make lines of the file, as a sentence. FILE stands for its name. */
  readonly wayOut: string;
}

/** The kinds of files. `begins` tests the first bytes, each as one character. */
const KINDS: readonly Kind[] = [
  packed(/^\x28\xb5\x2f\xfd/, 'zstd', 'zstd -dc FILE'),
  packed(/^BZh[1-9](?:1AY&SY|\x17rE8P\x90)/, 'bzip2', 'bzip2 -dc FILE'),
  packed(/^\xfd7zXZ\0/, 'xz', 'xz -dc FILE'),
  packed(/^\x04\x22\x4d\x18/, 'lz4', 'lz4 -dc FILE'),
  packed(/^\x1f\x9d/, 'compress', 'gzip -dc FILE'),
  packed(/^7z\xbc\xaf\x27\x1c/, '7-Zip', '7z e -so FILE'),
  {
    begins: /^PK\x03\x04/,
    what: 'a ZIP archive, perhaps a document of Excel or Word',
    wayOut: 'Save a table as CSV UTF-8 or as text. To read the files of an archive: unzip -p FILE | dsys …',
  },
  {
    begins: /^\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1/,
    what: 'a document of an old Excel or Word',
    wayOut: 'Save it as CSV UTF-8 or as text.',
  },
  { begins: /^\{\\rtf/, what: 'a document in RTF', wayOut: 'Save it as plain text.' },
  { begins: /^%PDF-/, what: 'a PDF', wayOut: 'Save its text: pdftotext FILE - | dsys …' },
  {
    begins: /^.{257}ustar/s,
    what: 'a tar archive',
    wayOut: 'Read the files in it: tar -xOf FILE | dsys …',
  },
  {
    begins: /^SQLite format 3\0/,
    what: 'a database of SQLite',
    wayOut: 'Select the column: sqlite3 FILE "SELECT …" | dsys …',
  },
  {
    begins: /^\xe4sys/,
    what: 'a sketch, a filter or a ring of @dsys',
    wayOut: 'Name a sketch without --keys: dsys distinct FILE. To see what the file is: dsys explain FILE.',
  },
  {
    begins: /^(?:\xff\xfe\0\0|\0\0\xfe\xff)/,
    what: 'text in UTF-32',
    wayOut: 'Save it as UTF-8: iconv -f UTF-32 -t UTF-8 FILE | dsys …',
  },
];

function packed(begins: RegExp, program: string, call: string): Kind {
  return { begins, what: `compressed by ${program}`, wayOut: `Decompress it in a pipe: ${call} | dsys …` };
}

/** Returns the error for a file with these first bytes, or undefined when it may be text. */
export function notText(name: string, head: Uint8Array): CommandError | undefined {
  const first = Buffer.from(head.subarray(0, HEAD_BYTES)).toString('latin1');
  const kind = KINDS.find(({ begins }) => begins.test(first));
  if (kind === undefined) return undefined;
  return inputError(`${name} is ${kind.what}, not lines of text`, kind.wayOut.replaceAll('FILE', name));
}

/** Offset of the end of the tar magic string. */
const HEAD_BYTES = 262;
