/**
 * Executable Byzantine agreement protocols. {@link run} executes a {@link Rounds} protocol once, {@link exploreAll}
 * tries every adversary, and {@link hexagonAttack} constructs a counterexample below the bound n > 3f.
 *
 * @module
 */

export { type InRoundsOptions, type InRoundsState, inRounds, type RoundBytes } from './adapters/in-rounds.ts';
export { type ToProtocolOptions, toProtocol } from './adapters/rounds-protocol.ts';
export type {
  Decided,
  Keys,
  Rejected,
  RoundFrame,
  RoundsOptions,
  RoundsTypes,
  StartInput,
} from './adapters/rounds-types.ts';
export { type ExploreAllOptions, type ExploreAllResult, exploreAll } from './adversary/exhaustive-search.ts';
export {
  type FindSuspectsOptions,
  type FindSuspectsResult,
  findSuspects,
  type OrderReport,
} from './adversary/fault-attribution.ts';
export { type Counterexample, type HexagonOptions, hexagonAttack } from './adversary/hexagon-attack.ts';
export type { AdversaryView, Strategy, StrategyName } from './adversary/strategies.ts';
export { type BenOrMessage, type BenOrOptions, type Bit, benOr, type CoinSeed } from './asynchronous/ben-or.ts';
export {
  type AgreementMessage,
  type BinaryAgreementOptions,
  binaryAgreement,
  type Coins,
} from './asynchronous/binary-agreement.ts';
export { type CoinShare, type CoinShares, type DealOptions, dealCoins } from './asynchronous/common-coin.ts';
export type { ExchangeFrame, ExchangeOptions, ExchangeTypes } from './asynchronous/exchange.ts';
export { type BroadcastMessage, type BroadcastOptions, reliableBroadcast } from './asynchronous/reliable-broadcast.ts';
export { type Bounds, type BoundsOptions, bounds, type Fault, type Model } from './bounds.ts';
export { GeneralsError, type GeneralsErrorCode } from './errors.ts';
export {
  type Attack,
  type QuorumKind,
  type QuorumRegister,
  type QuorumRegisterOptions,
  quorumRegister,
  type Version,
} from './quorum-register.ts';
export { type OralOptions, type OralState, oralMessages, type Report } from './synchronous/oral-messages.ts';
export { type PhaseKingOptions, type PhaseKingState, phaseKing } from './synchronous/phase-king.ts';
export type { Rounds, SendContext, Signature, Value } from './synchronous/rounds.ts';
export { type Execution, type RunOptions, run, type SentMessage } from './synchronous/run.ts';
export {
  type SignedOptions,
  type SignedOrder,
  type SignedState,
  signedMessages,
} from './synchronous/signed-messages.ts';
export type { Verdict } from './synchronous/verdict.ts';
