// A forgotten key publishes nothing (collections 7).

import { LaterVersionError, WalrusError } from '../errors.ts';
import type { Journal } from '../options.ts';
import { LAST_PUBLISHED } from './pack-store.ts';
import { BLOCKED } from './read-root.ts';

/** The journal has this key from the start of a private publication to the end of a public one. */
export const WAS_PRIVATE = 'private';

export function forgottenKeyError(evidence: string, cause?: unknown): WalrusError {
  const remedy = 'Give the client the option encryption, or pass public: true to let anyone read these files.';
  return new WalrusError('Refused', `${evidence} Nothing was published. ${remedy}`, { cause });
}

export async function requirePublicRecord(journal: Journal | undefined): Promise<void> {
  if (await journal?.get(WAS_PRIVATE)) throw forgottenKeyError('The last publication with this journal was private.');
}

/** Refuses to go on after a failure to read the previous root, unless that root is gone or known to be public. */
export async function requireNothingHidden(previous: string, error: WalrusError, journal: Journal | undefined): Promise<void> {
  const isGone = error.code === 'NotFound' || error.status === BLOCKED;
  const isNoCollection = error.code === 'InvalidCollection' && !(error.cause instanceof LaterVersionError);
  if (isGone || isNoCollection || (await journal?.get(LAST_PUBLISHED)) === previous) return;
  throw forgottenKeyError(`The previous version may be private, and cannot be read: ${error.message}`, error);
}
