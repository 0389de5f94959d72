/**
 * Renders a history and its linearizability verdict as a timeline, and a simulation run as a space-time diagram. A
 * picture is plain data (`Shape`): the documentation site turns it into DOM elements, and the `dsys` command into a
 * self-contained HTML file. Both also read history files with the same `HistoryReader`.
 *
 * `docs/decisions/0021-drawing.md` has the reasons.
 */

export { anomalySection, anomalyText } from './anomaly.ts';
export { type Checked, counterexampleOf } from './dead-end.ts';
export { verdictSentence } from './explanation.ts';
export { callText, listed, valueText } from './labels.ts';
export { htmlPage, type Section } from './page.ts';
export { PALETTE } from './palette.ts';
export { legendOf, moments, type Pictured, type Placed, pictureOf } from './picture.ts';
export { type LocatedEvent, placeOfEvent, placeOfOperation } from './places.ts';
export { HistoryReader, type ReadHistory } from './reading/history-reader.ts';
export type { FileEvent } from './reading/jepsen.ts';
export { type Arrow, type Diagram, type Down, type Row, type SequenceOptions, sequenceShape } from './sequence.ts';
export { type Attribute, escaped, type Shape, shape, shapeText } from './shape.ts';
export { SEQUENCE_CSS, TIME_LINE_CSS } from './style.ts';
export {
  type Bar,
  type Copy,
  type Interaction,
  LANE,
  layOut,
  type Point,
  placeAt,
  type TimeLine,
  type TimeLineLayout,
  type Tone,
  timeLineShape,
} from './time-line.ts';
export { diagramOfTrace, type TraceDiagram, type TracedEvent } from './trace.ts';
