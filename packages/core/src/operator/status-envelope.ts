import type { StorageStatus } from '@dsys/wal';
import type { DriverStatus } from '../driver/telemetry/status.ts';

/**
 * Builds the response to `GET status`: a node's status with a type tag and its health, and with summaries in place of
 * the driver's statistics.
 *
 * @internal
 */
export function statusEnvelope<const Kind extends string, Status extends DriverStatus, Health>(
  kind: Kind,
  { storage, counts: _counts, outstanding, lag: _lag, ...status }: Status,
  health: Health,
): Omit<Status, 'storage' | 'counts' | 'outstanding' | 'lag'> & {
  readonly kind: Kind;
  readonly version: 2;
  readonly waiting: number;
  readonly disk: Pick<StorageStatus, 'state' | 'full' | 'bytes'>;
  readonly health: Health;
} {
  const { state, full, bytes } = storage;
  return { kind, version: 2, ...status, waiting: outstanding.count, disk: { state, full, bytes }, health };
}
