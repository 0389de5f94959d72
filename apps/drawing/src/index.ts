/**
 * Renders a history and its linearizability verdict as a timeline, and a simulation run as a space-time diagram. A
 * picture is plain data (`Shape`): the documentation site turns it into DOM elements, and the `dsys` command into a
 * self-contained HTML file. Both also read history files with the same `HistoryReader`.
 *
 * `docs/decisions/0021-drawing.md` has the reasons.
 */

export { anomalySection, anomalyText } from './anomaly.js';
export { callText, listed, valueText } from './labels.js';
export { htmlPage, type Section } from './page.js';
export { PALETTE } from './palette.js';
export { moments, type Pictured, type Placed, pictureOf, verdictSentence } from './picture.js';
export { HistoryReader, type ReadHistory } from './reading/history-reader.js';
export type { FileEvent } from './reading/jepsen.js';
export { type Arrow, type Diagram, type Down, type Row, type SequenceOptions, sequenceShape } from './sequence.js';
export { type Attribute, escaped, type Shape, shape, shapeText } from './shape.js';
export { SEQUENCE_CSS, TIME_LINE_CSS } from './style.js';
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
} from './time-line.js';
export { diagramOfTrace, type TraceDiagram, type TracedEvent } from './trace.js';
