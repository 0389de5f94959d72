/**
 * Executable Byzantine agreement protocols. {@link run} executes a {@link Rounds} protocol once, {@link exploreAll}
 * tries every adversary, and {@link hexagonAttack} constructs a counterexample below the bound n > 3f.
 *
 * @module
 */

export { type InRoundsOptions, type InRoundsState, inRounds, type RoundBytes } from './adapters/in-rounds.js';
export { type ToProtocolOptions, toProtocol } from './adapters/rounds-protocol.js';
export type {
  Decided,
  Keys,
  Rejected,
  RoundFrame,
  RoundsOptions,
  RoundsTypes,
  StartInput,
} from './adapters/rounds-types.js';
export { type ExploreAllOptions, type ExploreAllResult, exploreAll } from './adversary/exhaustive-search.js';
export {
  type FindSuspectsOptions,
  type FindSuspectsResult,
  findSuspects,
  type OrderReport,
} from './adversary/fault-attribution.js';
export { type Counterexample, type HexagonOptions, hexagonAttack } from './adversary/hexagon-attack.js';
export type { AdversaryView, Strategy, StrategyName } from './adversary/strategies.js';
export { type BenOrMessage, type BenOrOptions, type Bit, benOr, type CoinSeed } from './asynchronous/ben-or.js';
export {
  type AgreementMessage,
  type BinaryAgreementOptions,
  binaryAgreement,
  type Coins,
} from './asynchronous/binary-agreement.js';
export { type CoinShare, type CoinShares, type DealOptions, dealCoins } from './asynchronous/common-coin.js';
export type { ExchangeFrame, ExchangeOptions, ExchangeTypes } from './asynchronous/exchange.js';
export { type BroadcastMessage, type BroadcastOptions, reliableBroadcast } from './asynchronous/reliable-broadcast.js';
export { type Bounds, type BoundsOptions, bounds, type Fault, type Model } from './bounds.js';
export { GeneralsError, type GeneralsErrorCode } from './errors.js';
export {
  type Attack,
  type QuorumKind,
  type QuorumRegister,
  type QuorumRegisterOptions,
  quorumRegister,
  type Version,
} from './quorum-register.js';
export { type OralOptions, type OralState, oralMessages, type Report } from './synchronous/oral-messages.js';
export { type PhaseKingOptions, type PhaseKingState, phaseKing } from './synchronous/phase-king.js';
export type { Rounds, SendContext, Signature, Value } from './synchronous/rounds.js';
export { type Execution, type RunOptions, run, type SentMessage } from './synchronous/run.js';
export {
  type SignedOptions,
  type SignedOrder,
  type SignedState,
  signedMessages,
} from './synchronous/signed-messages.js';
export type { Verdict } from './synchronous/verdict.js';
