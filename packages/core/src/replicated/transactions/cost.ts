/** The work of a transaction, and how an application can avoid it. */

/** The type and the serialized size of an instance that a function has received a copy of. */
export interface CopySize {
  readonly typeName: string;
  readonly bytes: number;
}

/** The work that a transaction has caused. */
export interface Cost {
  readonly isCommand: boolean;
  /** The number of stored objects that the function has opened. Long byte arrays and large copied instances count as several. */
  readonly openedObjects: number;
  readonly largestCopy: CopySize | null;
  /** The name of a type without a savepoint that has made `original` return a view. */
  readonly hidingType: string | null;
}

export function remedyForScan({ isCommand, hidingType }: Cost): string {
  if (isCommand) return 'Keep an index, let a query find the IDs, or split large byte arrays.';
  if (hidingType === null) return 'Scan original(part) instead of the part, or keep an index.';
  return `original() has no effect on a part that leads to an instance of the type "${hidingType}". Give that type a beginSavepoint(), or keep its instances in another part.`;
}
