/** The types that the readers of a node list share: its lines, their cells, and how an error is reported. */
import type { CommandError } from '../../shared/exit.ts';

/** Creates the error for an invalid list: an input error for a file, or a usage error for an argument. */
export type Fail = (message: string, hint: string) => CommandError;

/** A trimmed, non-empty line and its location, such as `servers.txt:4`. */
export interface WrittenLine {
  readonly where: string;
  readonly text: string;
  /** The white space before `text`. In pasted cells, each of its tabs is an empty cell. */
  readonly indent?: string;
  /** The comment that was removed from the end of `text`, with the white space before it. */
  readonly comment?: string;
}

/** A line that was cut into cells. */
export interface Row {
  readonly where: string;
  readonly cells: readonly string[];
  /** Whether a weight may be written as `1,5`. */
  readonly hasDecimalComma?: boolean;
  /** The text of the line, if it was cut at spaces. */
  readonly spacedText?: string;
  /** Whether the row was written as `id=weight`. */
  readonly hasExplicitWeight?: boolean;
  readonly errorCell?: ErrorCell | undefined;
}

/** A cell that holds a spreadsheet's error value, such as `#N/A`. */
export interface ErrorCell {
  readonly value: string;
  readonly column: number;
}
