// A site is a set of attributes on a blob object (collections 4).

import { isBlobId } from '../encoding/ids.ts';
import type { ObjectArgument, Transaction } from '../ledger/transaction.ts';

const COLLECTION = 'walrus-site';
const PREVIOUS = 'walrus-site-previous';
const MOVED = 'walrus-site-moved';
const NAME = 'walrus-site-name';

export interface SitePointer {
  readonly collectionId: string;
  /** What it showed before the last move. */
  readonly previousCollectionId: string | undefined;
  readonly name: string | undefined;
}

/** A stable name for a collection that changes. */
export interface WalrusSite extends SitePointer {
  readonly siteId: string;
  /** Its best address at the gateway, ending in a slash. */
  readonly url: string;
}

export function isSiteName(text: string): boolean {
  return /^(?!-)[a-z0-9-]{0,62}[a-z0-9]$/.test(text);
}

/** Undefined if these are not the attributes of a site. */
export function readPointer(attributes: ReadonlyMap<string, string>): SitePointer | undefined {
  const find = (key: string, isValid: (text: string) => boolean) => (isValid(attributes.get(key) ?? '') ? attributes.get(key) : undefined);
  const collectionId = find(COLLECTION, isBlobId);
  if (collectionId === undefined) return undefined;
  return { collectionId, previousCollectionId: find(PREVIOUS, isBlobId), name: find(NAME, isSiteName) };
}

/** `now` is the ledger's time in Unix milliseconds. */
export function writePointer(transaction: Transaction, site: ObjectArgument, pointer: SitePointer, now: number): void {
  const attributes = {
    [COLLECTION]: pointer.collectionId,
    [MOVED]: String(now),
    [PREVIOUS]: pointer.previousCollectionId,
    [NAME]: pointer.name,
  };
  for (const [key, value] of Object.entries(attributes)) if (value !== undefined) transaction.setAttribute(site, key, value);
}
