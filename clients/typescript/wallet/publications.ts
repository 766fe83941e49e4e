// A site or a collection consists of several objects. An action on it covers all of them in one transaction, or does nothing.

import { listOthers } from '../src/account/delete.ts';
import { itemAt, least } from '../src/arrays.ts';
import { assuredEnd, findOwnCopy, isOfCollection, PART_TYPE, ROOT_TYPE } from '../src/collections/copies.ts';
import { CollectionDeletion } from '../src/collections/deletion.ts';
import { readRoot } from '../src/collections/read-root.ts';
import type { Gateway } from '../src/gateway/gateway.ts';
import { type BlobObject, getHoldings } from '../src/ledger/queries.ts';
import { MAX_COMMANDS, Transaction } from '../src/ledger/transaction.ts';
import { Network } from '../src/network.ts';
import { readPointer } from '../src/sites/site.ts';
import { Refusal, shorten, visible } from './words.ts';

const TIMEOUT = 30_000;

interface Request {
  readonly gateway: Gateway;
  readonly owner: string;
}

export interface Publication {
  readonly collectionId: string;
  /** Undefined for a collection. */
  readonly siteId: string | undefined;
  /** Such as "the site shop". */
  readonly subject: string;
}

/** The site or collection that an object stands for. Undefined if it is an ordinary file. */
export function findPublication({ id, blobId, attributes }: BlobObject): Publication | undefined {
  const site = readPointer(attributes);
  if (site) return { collectionId: site.collectionId, siteId: id, subject: `the site ${site.name ?? shorten(id)}` };
  const type = attributes.get('content-type');
  if (type === PART_TYPE) throw new Refusal('This is a part of a collection. Extend or delete the whole collection.');
  return type === ROOT_TYPE ? { collectionId: blobId, siteId: undefined, subject: `the collection ${shorten(blobId)}` } : undefined;
}

/** Extends every part that would end earlier than `epochs` after the collection's present end. */
export async function extendPublication(request: Request, { collectionId, subject }: Publication, epochs: number) {
  const network = connect(request, []);
  const root = await readRoot(network, collectionId, true, undefined);
  const holdings = await getHoldings(request.gateway, [...root.blobs.keys(), collectionId], request.owner, undefined);
  const kind = { hasAccount: true, permanent: findOwnCopy(itemAt(holdings, holdings.length - 1), true) !== undefined };
  const before = least(holdings.map((holding) => assuredEnd(holding, kind)));
  const end = before + epochs;
  const short = holdings.filter((holding) => assuredEnd(holding, kind) < end);
  const fromNow = end - (await network.getState(undefined)).calendar.epoch;
  const command = ['collection', 'extend', collectionId, '--epochs', String(fromNow)];
  const transaction = new Transaction();
  for (const holding of short) {
    const copy = findOwnCopy(holding, kind.permanent);
    if (!copy) throw new Refusal(`A part of ${subject} has expired, or is not yours. Publish its files again.`);
    transaction.extendBlob(copy.objectId, end - copy.endEpoch);
  }
  requireOneTransaction(short.length, command);
  return {
    title: `Extend ${subject} by ${count(epochs, 'epoch')}?`,
    transaction,
    command,
    done: `You have extended ${subject} until epoch ${end} begins.`,
    describe: () => `All its parts then last until epoch ${end} begins. Now the first one ends when epoch ${before} begins.`,
  };
}

export function deletePublication(request: Request, publication: Publication) {
  const { siteId, subject } = publication;
  return siteId === undefined ? deleteCollection(request, publication) : deleteSite(siteId, subject);
}

function deleteSite(siteId: string, subject: string) {
  const transaction = new Transaction();
  transaction.burnBlob(siteId);
  return {
    title: `Delete ${subject} for good?`,
    transaction,
    command: ['site', 'delete', siteId],
    done: `You have deleted ${subject}.`,
    describe: () =>
      "This destroys the site's address: every link to it stops working, and no new site can get it. This cannot be undone. " +
      'Its files stay stored as a collection, and nothing is refunded.',
  };
}

async function deleteCollection(request: Request, { collectionId, subject }: Publication) {
  const warnings: string[] = [];
  const network = connect(request, warnings);
  const others = await listOthers(network, request.owner, collectionId, undefined);
  const unshared = await new CollectionDeletion(network, collectionId, undefined).plan(others);
  const holdings = await getHoldings(request.gateway, [...unshared, collectionId], request.owner, undefined);
  const copies = holdings.flatMap(({ owned = [] }) => owned).filter((copy) => copy.deletable && isOfCollection(copy));
  if (copies.length === 0) throw new Refusal(`This wallet has no deletable copy of ${subject}.`);
  const command = ['collection', 'delete', collectionId];
  requireOneTransaction(copies.length, command);
  const transaction = new Transaction();
  for (const copy of copies) transaction.deleteBlob(copy.objectId);
  return {
    title: `Delete ${subject} for good?`,
    transaction,
    command,
    done: `You have deleted ${subject}.`,
    describe: () =>
      `This destroys your copy of all its files, in ${count(copies.length, 'blob')}, and no site can roll back to it. ` +
      'This cannot be undone, and nothing is refunded. Parts that your other collections need, and copies of others, stay readable.' +
      warnings.map((warning) => ` ${visible(warning)}`).join(''),
  };
}

/** The wallet trusts its gateway, so the bundle leaves out the code that verifies blobs and proofs. */
function connect({ gateway }: Request, warnings: string[]): Network {
  return new Network(gateway.url, { trustGateway: true, maxAttempts: 2, timeout: TIMEOUT, onWarning: (text) => warnings.push(text) });
}

function requireOneTransaction(parts: number, command: readonly string[]): void {
  if (parts > MAX_COMMANDS) throw new Refusal(`It has too many parts for one transaction. Use the command: walrus ${command.join(' ')}`);
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}
