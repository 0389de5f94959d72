/**
 * Locates the Bloom filters of a Parquet file by reading its footer:
 *
 *     … │ FileMetaData, Thrift │ its length, u32 │ "PAR1"
 *
 * A reader needs only the last few kilobytes of a file to locate all filters, and can then fetch the filters of one
 * column. Field IDs come from `parquet.thrift`.
 */
import { ByteReader, readFixedBytes, readU32, readZigzag } from '@dsys/codec';
import { BINARY, I32, I64, LIST, readBinary, readItems, readStruct, STRUCT } from './thrift.ts';
import { PARQUET_TYPES, type ParquetType } from './value.ts';

/** A column chunk that has a filter. */
export interface ParquetBloomFilterPlace {
  /** Zero-based index of the row group. */
  readonly rowGroup: number;
  /** The column's path in the schema: `['address', 'city']`. */
  readonly path: readonly string[];
  /** The column's physical type, which `parquetKey` needs. */
  readonly type: ParquetType;
  /** The filter's byte offset in the file. Pass the bytes starting at this offset to `readParquetBloomFilter`. */
  readonly offset: number;
  /** The filter's length in bytes, including its header, or `null` if the writer omitted it. */
  readonly length: number | null;
}

const FOOTER_BYTES = 8;
const MAGIC = 'PAR1';
const MAGIC_ENCRYPTED = 'PARE';

/**
 * Lists the Bloom filters of a Parquet file, in row group and column order.
 *
 * @param end - The whole file, or a suffix that contains the footer.
 * @throws DecodeError if the file is invalid or its footer is encrypted. If `end` is too short, the code is
 * `decode-truncated` and the error reports the number of bytes needed.
 * @example
 * ```ts compiled: needs a Parquet file
 * import { findParquetBloomFilters } from '@dsys/bloom/parquet';
 *
 * declare const file: Uint8Array; // The contents of a Parquet file.
 * for (const { rowGroup, path, offset } of findParquetBloomFilters(file)) console.log(rowGroup, path, offset);
 * ```
 */
export function findParquetBloomFilters(end: Uint8Array): ParquetBloomFilterPlace[] {
  const reader = new ByteReader(end);
  reader.take(Math.max(0, end.length - FOOTER_BYTES), 'file');
  const metadataBytes = readU32(reader, 'metadata length');
  const magic = String.fromCharCode(...readFixedBytes(reader, 'magic', 4));
  if (magic === MAGIC_ENCRYPTED) throw reader.invalid('magic', `${MAGIC} (encrypted footers are not supported)`, magic);
  if (magic !== MAGIC) throw reader.invalid('magic', MAGIC, magic);
  const start = end.length - FOOTER_BYTES - metadataBytes;
  if (start < 0) throw reader.truncated('metadata', metadataBytes + FOOTER_BYTES);
  return readFileMetadata(new ByteReader(end.subarray(start, end.length - FOOTER_BYTES)));
}

function readFileMetadata(reader: ByteReader): ParquetBloomFilterPlace[] {
  const places: ParquetBloomFilterPlace[] = [];
  let rowGroup = 0;
  readStruct(reader, 'FileMetaData', (id, type) => {
    if (id !== 4 || type !== LIST) return false;
    readItems(reader, 'row_groups', STRUCT, () => {
      readRowGroup(reader, rowGroup++, places);
    });
    return true;
  });
  return places;
}

function readRowGroup(reader: ByteReader, rowGroup: number, places: ParquetBloomFilterPlace[]): void {
  readStruct(reader, 'row_group', (id, type) => {
    if (id !== 1 || type !== LIST) return false;
    readItems(reader, 'columns', STRUCT, () => {
      readStruct(reader, 'column', (field, fieldType) => {
        if (field !== 3 || fieldType !== STRUCT) return false;
        const place = readColumn(reader, rowGroup);
        if (place !== null) places.push(place);
        return true;
      });
    });
    return true;
  });
}

function readColumn(reader: ByteReader, rowGroup: number): ParquetBloomFilterPlace | null {
  let type: ParquetType | undefined;
  const path: string[] = [];
  let offset = -1;
  let length: number | null = null;
  readStruct(reader, 'meta_data', (id, fieldType) => {
    if (id === 1 && fieldType === I32) {
      const number = readZigzag(reader, 'type');
      type = PARQUET_TYPES[number];
      if (type === undefined) throw reader.invalid('type', `a physical type, 0..${PARQUET_TYPES.length - 1}`, number);
    } else if (id === 3 && fieldType === LIST) {
      readItems(reader, 'path_in_schema', BINARY, () => path.push(readText(reader)));
    } else if (id === 14 && fieldType === I64) {
      offset = readZigzag(reader, 'bloom_filter_offset');
      if (offset < 0) throw reader.invalid('bloom_filter_offset', 'a position in the file', offset);
    } else if (id === 15 && fieldType === I32) {
      length = readZigzag(reader, 'bloom_filter_length');
      if (length < 0) throw reader.invalid('bloom_filter_length', 'a number of bytes', length);
    } else {
      return false;
    }
    return true;
  });

  if (offset < 0) return null;
  if (type === undefined) throw reader.invalid('meta_data', 'type', 'none');
  return { rowGroup, path, type, offset, length };
}

function readText(reader: ByteReader): string {
  const bytes = readBinary(reader, 'path_in_schema');
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw reader.invalid('path_in_schema', 'UTF-8', 'an invalid byte sequence', 'decode-invalid-utf8');
  }
}
