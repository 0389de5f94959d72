/** Deprecated names of exports, kept for compatibility. */

import type { InRoundsState } from './adapters/in-rounds.js';
import { type ToProtocolOptions, toProtocol } from './adapters/rounds-protocol.js';
import type { Rejected, RoundsTypes, StartInput } from './adapters/rounds-types.js';
import { type ExploreAllOptions, type ExploreAllResult, exploreAll } from './adversary/exhaustive-search.js';
import type { FindSuspectsResult, OrderReport } from './adversary/fault-attribution.js';
import { type FindSuspectsOptions, findSuspects } from './adversary/fault-attribution.js';
import { type Counterexample, hexagonAttack } from './adversary/hexagon-attack.js';
import type { AdversaryView } from './adversary/strategies.js';
import type { CoinShares } from './asynchronous/common-coin.js';
import type { ExchangeTypes } from './asynchronous/exchange.js';
import type { Attack } from './quorum-register.js';
import type { OralState } from './synchronous/oral-messages.js';
import type { SendContext, Value } from './synchronous/rounds.js';
import type { SentMessage } from './synchronous/run.js';
import type { SignedState } from './synchronous/signed-messages.js';

/** @deprecated Use {@link exploreAll}. */
export const every: typeof exploreAll = exploreAll;

/** @deprecated Use {@link ExploreAllOptions}. */
export type EveryOptions = ExploreAllOptions;

/** @deprecated Use {@link ExploreAllResult}. */
export type EveryResult<Message, V extends Value = Value> = ExploreAllResult<Message, V>;

/** @deprecated Use {@link findSuspects}. */
export const question: typeof findSuspects = findSuspects;

/** @deprecated Use {@link FindSuspectsOptions}. */
export type QuestionOptions<V extends Value> = FindSuspectsOptions<V>;

/** @deprecated Use {@link hexagonAttack}. */
export const hexagon: typeof hexagonAttack = hexagonAttack;

/** @deprecated Use {@link Counterexample}. */
export type Betrayal<Message, V extends Value = Value> = Counterexample<Message, V>;

/** @deprecated Use {@link toProtocol}. */
export const overANetwork: typeof toProtocol = toProtocol;

/** @deprecated Use {@link ToProtocolOptions}. */
export type OverANetworkOptions = ToProtocolOptions;

/** @deprecated Use {@link AdversaryView}. */
export type Treason<Message, V extends Value = Value> = AdversaryView<Message, V>;

/** @deprecated Use {@link Attack}. */
export type Deception = Attack;

/** @deprecated Use {@link CoinShares}. */
export type CoinHand = CoinShares;

/** @deprecated Use {@link RoundsTypes}. */
export type RoundsWords<Message = unknown, V extends Value = Value> = RoundsTypes<Message, V>;

/** @deprecated Use {@link ExchangeTypes}. */
export type ExchangeWords<Message = unknown, V extends Value = Value, Own extends object = object> = ExchangeTypes<
  Message,
  V,
  Own
>;

/** @deprecated Use {@link OralState}. */
export type Told<V extends Value = Value> = OralState<V>;

/** @deprecated Use {@link SignedState}. */
export type Seen<V extends Value = Value> = SignedState<V>;

/** @deprecated Use {@link InRoundsState}. */
export type HeardSoFar<D extends Value> = InRoundsState<D>;

/** @deprecated Use {@link SentMessage}. */
export type Said<Message> = SentMessage<Message>;

/** @deprecated Use {@link SendContext}. */
export type Place<Message, V extends Value = Value> = SendContext<Message, V>;

/** @deprecated Use {@link Rejected}. */
export type NotTaken = Rejected;

/** @deprecated Use {@link StartInput}. */
export type Begin = StartInput;

/** @deprecated Use {@link OrderReport}. */
export type Testimony<V extends Value = Value> = OrderReport<V>;

/** @deprecated Use {@link FindSuspectsResult}. */
export type Findings = FindSuspectsResult;
