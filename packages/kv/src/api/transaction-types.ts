/** Transactions, written as plain objects, and their typed results. */
import type { Bytes } from './bytes.ts';
import type { Entry } from './entry.ts';
import type {
  AtRevision,
  DeleteResult,
  KeySelector,
  Page,
  PutResult,
  RangeQuery,
  WithLease,
  WithPrevious,
} from './types.ts';

/** A value that a field must equal, or bounds: `ne` (not equal), `lt` (less than) and `gt` (greater than). */
export type Match<T> = T | { readonly ne?: T; readonly lt?: T; readonly gt?: T };

/**
 * A condition of a transaction. All its fields must match, for every selected key. If no key is selected, `value` never
 * matches, and the other fields count as 0.
 */
export interface Condition extends KeySelector {
  /** Whether any selected key exists. */
  readonly exists?: boolean;
  /** The value. Values are ordered by their bytes. */
  readonly value?: Match<Bytes>;
  /** Number of writes since the key was created. */
  readonly version?: Match<number>;
  /** The revision that created the key. */
  readonly createRevision?: Match<number>;
  /** The revision of the key's last write. */
  readonly modRevision?: Match<number>;
  /** The ID of the key's lease, or `0n` for none. */
  readonly lease?: Match<bigint | { readonly id: bigint }>;
}

/** One step of a transaction. Each form corresponds to the method of {@link Kv} with the same name. */
export type Operation =
  | ({ readonly get: Bytes } & AtRevision)
  | { readonly list: RangeQuery }
  | { readonly count: KeySelector & AtRevision }
  | ({ readonly put: Bytes; readonly value: Bytes } & WithLease & WithPrevious)
  | ({ readonly delete: Bytes | KeySelector } & WithPrevious)
  | Transaction;

/**
 * Operations that run atomically, in one revision. All conditions, including those of nested transactions, see the
 * state before the transaction. Each operation sees the effects of the earlier ones.
 */
export interface Transaction {
  /**
   * The conditions.
   *
   * @defaultValue none
   */
  readonly if?: readonly Condition[];
  /**
   * The operations to run if all conditions hold.
   *
   * @defaultValue none
   */
  readonly do?: readonly Operation[];
  /**
   * The operations to run otherwise.
   *
   * @defaultValue none
   */
  readonly else?: readonly Operation[];
}

/** The result of an {@link Operation}. */
export type OperationResult<O> = O extends { readonly get: Bytes }
  ? Entry | null
  : O extends { readonly list: object }
    ? Page
    : O extends { readonly count: object }
      ? number
      : O extends { readonly put: Bytes }
        ? PutResult
        : O extends { readonly delete: Bytes | object }
          ? DeleteResult
          : TransactionResult<O>;

/** The results of a list of operations, in order. */
export type OperationResults<List> = List extends readonly unknown[]
  ? { -readonly [I in keyof List]: OperationResult<List[I]> }
  : [];

/** The outcome of one branch of a transaction. */
export interface BranchResult<Succeeded extends boolean, List> {
  /** Whether all conditions held. */
  readonly succeeded: Succeeded;
  /** The store's revision after the transaction. */
  readonly revision: number;
  /** One result for each operation that ran. */
  readonly results: OperationResults<List>;
}

/** The result of {@link Kv.txn}. Testing `succeeded` narrows `results` to the types of that branch. */
export type TransactionResult<T = Transaction> =
  | BranchResult<true, T[keyof T & 'do'] extends never ? [] : T[keyof T & 'do']>
  | BranchResult<false, T[keyof T & 'else'] extends never ? [] : T[keyof T & 'else']>;
