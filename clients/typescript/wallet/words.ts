import { WalrusError } from '../src/errors.ts';

/** Something that the holder asked for cannot be done. The message is a sentence for them. */
export class Refusal extends Error {}

const CLOSED_PROPOSAL = 'This proposal is closed. Voting ends with the epoch in which a change was proposed.';
export const NO_WAL = 'This wallet does not have enough WAL.';
export const UNKNOWN_OUTCOME = 'The gateway cannot tell whether this transaction took effect. Check the balance before you repeat it.';

const REASONS = new Map([
  ['EStakeBelowThreshold', 'A stake must be at least 1 WAL.'],
  ['EInsufficientBalance', NO_WAL],
  ['EPoolIsNotActive', 'This node no longer accepts stake.'],
  ['EObjectNotFound', 'This stake or file no longer exists.'],
  ['ENotOwner', 'This stake or file belongs to another account.'],
  ['ENotStaked', 'The withdrawal of this stake has been requested already.'],
  ['EWithdrawDirectly', 'This stake needs no request. It can be withdrawn at once.'],
  ['ENotWithdrawing', 'This stake has become active, so its withdrawal must be requested first.'],
  ['EWithdrawEpochNotReached', 'This stake cannot be withdrawn yet.'],
  ['EDuplicateVote', 'These stakes have voted on this proposal already.'],
  ['EStakeNotActive', 'Only a stake that is active in this epoch can vote.'],
  ['EInvalidEpochsAhead', 'The network does not store files for that long. Try fewer epochs.'],
  ['EStorageExceeded', 'The network does not have enough free space.'],
  ['EResourceBounds', 'This file has expired.'],
  ['ENotCertified', 'The nodes have not confirmed that they hold this file.'],
  ['EBlobNotDeletable', 'This file was stored as permanent.'],
  ['EFeeTooLow', 'The fee has risen above the limit that you confirmed. Try again.'],
  [
    'EWrongNonce',
    'Another transaction of this wallet came first, so this one has no effect. Check what that one did before you try again.',
  ],
  ['EExpiredTransaction', 'The transaction expired before it reached the ledger, so it has no effect.'],
  ['EWrongNetwork', 'The transaction was signed for another network, so it has no effect here.'],
]);

/** Puts one of the ledger's reasons into a sentence. */
export function explainReason(reason: string, isVote: boolean): string {
  if (isVote && reason === 'EObjectNotFound') return CLOSED_PROPOSAL;
  return REASONS.get(reason) ?? `The ledger refuses this, for the reason ${reason}.`;
}

export function nameOutcome(isDone: boolean | undefined): string {
  if (isDone === undefined) return 'Outcome unknown';
  return isDone ? 'Done' : 'Not done';
}

/** The ledger's own reason in an error, which a proxy or a busy gateway never gives. */
export function findLedgerReason(error: unknown): string | undefined {
  return error instanceof WalrusError && error.code === 'Refused' && /^E[A-Z][a-z]/.test(error.reason ?? '') ? error.reason : undefined;
}

export function explain(error: unknown): string {
  // An error without a status is the client's own, and has a better sentence than its reason.
  const reason = error instanceof WalrusError && error.status !== undefined ? findLedgerReason(error) : undefined;
  if (reason !== undefined) return explainReason(reason, false);
  if (error instanceof WalrusError && error.isTransient) return 'The gateway cannot be reached from this browser. Try again later.';
  return error instanceof Error ? error.message : String(error);
}

/** Makes somebody else's text safe for a sentence. It could otherwise reverse the direction of the words around it. */
export function visible(text: string): string {
  return text.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

export function quoteForShell(word: string): string {
  return /^[\w./:-]+$/.test(word) ? word : `'${visible(word).replaceAll("'", "'\\''")}'`;
}

export function shorten(id: string): string {
  return `${id.slice(0, 6)}…${id.slice(-4)}`;
}
