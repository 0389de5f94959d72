/**
 * Executable Byzantine agreement protocols. {@link run} executes a {@link Rounds} protocol once, {@link exploreAll}
 * tries every adversary, and {@link hexagonAttack} constructs a counterexample below the bound n > 3f.
 *
 * @module
 */
export { type BenOrMessage, type BenOrOptions, type Bit, benOr, type CoinSeed } from './ben-or.js';
export { type AgreementMessage, type BinaryAgreementOptions, binaryAgreement, type Coins } from './binary-agreement.js';
export { type Bounds, type BoundsOptions, bounds, type Fault, type Model } from './bounds.js';
export { type CoinShare, type CoinShares, type DealOptions, dealCoins } from './common-coin.js';
export {
  type Betrayal,
  type CoinHand,
  type Deception,
  type EveryOptions,
  type EveryResult,
  type ExchangeWords,
  every,
  hexagon,
  type OverANetworkOptions,
  overANetwork,
  type QuestionOptions,
  question,
  type RoundsWords,
  type Treason,
} from './deprecated.js';
export { GeneralsError, type GeneralsErrorCode } from './errors.js';
export { type ExploreAllOptions, type ExploreAllResult, exploreAll } from './every.js';
export type { ExchangeFrame, ExchangeOptions, ExchangeTypes } from './exchange/exchange.js';
export { type Counterexample, type HexagonOptions, hexagonAttack } from './hexagon.js';
export { type HeardSoFar, type InRoundsOptions, inRounds, type RoundBytes } from './in-rounds.js';
export { type OralOptions, oralMessages, type Report, type Told } from './oral-messages.js';
export { type ToProtocolOptions, toProtocol } from './over-a-network/over-a-network.js';
export type {
  Begin,
  Decided,
  Keys,
  NotTaken,
  RoundFrame,
  RoundsOptions,
  RoundsTypes,
} from './over-a-network/types.js';
export { type PhaseKingOptions, type PhaseKingState, phaseKing } from './phase-king.js';
export { type Findings, type FindSuspectsOptions, findSuspects, type Testimony } from './question.js';
export {
  type Attack,
  type QuorumKind,
  type QuorumRegister,
  type QuorumRegisterOptions,
  quorumRegister,
  type Version,
} from './quorum-register.js';
export { type BroadcastMessage, type BroadcastOptions, reliableBroadcast } from './reliable-broadcast.js';
export type { Place, Rounds, Signature, Value } from './rounds.js';
export { type Execution, type RunOptions, run, type Said } from './run.js';
export { type Seen, type SignedOptions, type SignedOrder, signedMessages } from './signed-messages.js';
export type { AdversaryView, Strategy, StrategyName } from './strategies.js';
export type { Verdict } from './verdict.js';
