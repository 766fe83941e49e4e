import { randomBytes, utf8 } from '../encoding/bytes.ts';
import { sha256Of } from '../encoding/hashes.ts';
import { encryptedSize } from '../encryption/format.ts';
import { afterPayment, WalrusError } from '../errors.ts';
import { requireSupport } from '../ledger/queries.ts';
import type { Network } from '../network.ts';
import type { BlobEncoding, CallOptions, Journal, LifetimeOptions, TransferProgress, TrustOptions } from '../options.ts';
import { type Content, inMemory, type Source, sourceOf } from './content.ts';
import { fileHeaders } from './file-headers.ts';
import { findType } from './file-types.ts';
import { maxBlobSize } from './geometry.ts';
import { PART_SIZE, type Receipt, Upload, type UploadOrder } from './upload.ts';

export interface StoreOptions extends CallOptions, LifetimeOptions, TrustOptions {
  /** A public file name of up to 255 characters. For a file, the default is its own name; an empty string stores none. */
  readonly name?: string | undefined;
  /** A public media type. The default is that of the `Blob`, or of the name's extension; an empty string stores none. */
  readonly contentType?: string | undefined;
  /** If true, not even its owner can delete the blob before it expires. */
  readonly permanent?: boolean | undefined;
  /** The encoding of the blob, which affects its id. The default is `full`. */
  readonly encoding?: BlobEncoding | undefined;
  /** 1 to 255 visible ASCII characters. Calls with the same key and content are paid for once. Retries within a call need no key. */
  readonly idempotencyKey?: string | undefined;
  /** Lets a later call with the same content and options resume an upload of more than 4 MiB. */
  readonly journal?: Journal | undefined;
  readonly onProgress?: ((progress: TransferProgress) => void) | undefined;
}

/** A stored copy of a blob. */
export interface WalrusBlob {
  /** The id to read it by. Equal content has the same id. */
  readonly blobId: string;
  /** This copy's record on the ledger. Undefined if a permanent copy already lasts as long, so that nothing had to be stored. */
  readonly objectId: string | undefined;
  /** The length in bytes, after encryption. */
  readonly size: number;
  /** It expires when this epoch begins. */
  readonly endEpoch: number;
  /** The network keeps it at least until this time. */
  readonly expiresOn: Date;
}

export function randomKey(): string {
  return randomBytes(16).toHex();
}

export function requireEncoding(encoding: BlobEncoding | undefined): void {
  if (encoding !== undefined && !['full', 'balanced', 'compact'].includes(encoding)) {
    throw new TypeError("An encoding is 'full', 'balanced' or 'compact'.");
  }
}

function requireValid({ idempotencyKey, encoding }: StoreOptions): void {
  if (idempotencyKey !== undefined && !/^[!-~]{1,255}$/.test(idempotencyKey)) {
    throw new TypeError('An idempotencyKey has 1 to 255 visible ASCII characters.');
  }
  requireEncoding(encoding);
}

export async function storeBlob(network: Network, content: Content, options: StoreOptions): Promise<WalrusBlob> {
  const { signal, permanent = false, encoding = 'full' } = options;
  requireValid(options);
  const { encryption } = network.options;
  const plain = sourceOf(content, 'The content');
  // Names and types are public, so a client that encrypts stores only those that the caller sets.
  const headers = encryption ? fileHeaders(options.name, options.contentType) : headersOf(content, options);
  const { calendar, shards } = await network.getState(signal);
  const epochs = calendar.epochsOf(options);
  requireFit(encryption ? encryptedSize(plain.size) : plain.size, shards);
  if (!network.trusts(options)) await requireSupport(network.gateway, encoding, signal);

  const settings = [network.address, headers, permanent, options.epochs, options.expiresOn];
  if (encryption) settings.push(await encryption.getJournalSecret());
  if (encoding !== 'full') settings.push(encoding);
  const note = await openNote(plain, settings, options);
  const idempotencyKey = options.idempotencyKey ?? note?.idempotencyKey ?? randomKey();
  const source = encryption ? await encryption.encrypt(plain, idempotencyKey, signal) : plain;
  // An owner and a name need an object of their own, even where a permanent copy exists.
  const force = network.address !== undefined || Object.keys(headers).length > 0;
  try {
    const receipt = await uploadChecked(network, source, encoding, network.trusts(options), {
      query: { epochs, permanent, force, send_object_to: network.address },
      headers,
      idempotencyKey,
      signal,
      uploadId: note?.uploadId,
      onStart: (uploadId) => note?.save(idempotencyKey, uploadId),
      onProgress: (bytes) => options.onProgress?.({ bytes, totalBytes: source.size }),
    });
    // A repeated store keeps the end that its first call paid for, perhaps in an earlier epoch.
    const isRepeat = options.idempotencyKey !== undefined || note?.uploadId !== undefined;
    await afterPayment(() => confirm(network, receipt, permanent, calendar.epoch + (isRepeat ? 1 : epochs), signal));
    await note?.forget();
    const { blobId, objectId, endEpoch } = receipt;
    return { blobId, objectId, size: source.size, endEpoch, expiresOn: calendar.startOf(endEpoch) };
  } catch (error) {
    if (!(error instanceof WalrusError)) throw error;
    error.idempotencyKey = idempotencyKey;
    // Resuming would only repeat the same answer.
    if (!error.isTransient) await note?.forget();
    throw error;
  }
}

/**
 * Uploads content and, unless `isTrusted` is set, verifies that the blob id from the gateway matches the content. With the full encoding,
 * the expected id is computed before anything is paid.
 */
export async function uploadChecked(
  network: Network,
  source: Source,
  encoding: BlobEncoding,
  isTrusted: boolean,
  order: Omit<UploadOrder, 'tokens'>,
): Promise<Receipt> {
  const query = { ...order.query, encoding_type: encoding === 'full' ? undefined : encoding };
  const upload = (content: Source) => new Upload(network.gateway, content, { ...order, query, tokens: network.options.uploadTokens }).run();
  if (isTrusted) return upload(source);
  const bytes = await source.read(0, source.size);
  const blobId = encoding === 'full' ? await network.computeBlobId(bytes, order.signal) : undefined;
  const receipt = await upload(inMemory(bytes));
  return afterPayment(async () => {
    // Computing any other blob's id requires erasure coding, so this client does not do it. Instead, the client fetches and verifies the
    // metadata for the receipt's blob id. It then checks the uploaded bytes against that metadata.
    const isOwn = blobId ? receipt.blobId === blobId : (await network.findCompactBlob(receipt.blobId, order.signal))?.hasContent(bytes);
    if (isOwn) return receipt;
    const actual = blobId ? `the content is blob ${blobId}` : 'its metadata does not match the content';
    throw new WalrusError('VerificationFailed', `The gateway reports blob ${receipt.blobId}, but ${actual}.`);
  });
}

function requireFit(size: number, shards: number): void {
  if (size <= maxBlobSize(shards)) return;
  const limit = `A blob of this network has at most ${maxBlobSize(shards)} bytes, not ${size}.`;
  throw new WalrusError('Refused', `${limit} Publish larger files as a collection.`);
}

function headersOf(content: Content, options: StoreOptions): Record<string, string> {
  const name = options.name ?? (typeof content === 'object' && 'name' in content ? content.name : undefined);
  const ownType = content instanceof Blob ? content.type : '';
  return fileHeaders(name, options.contentType ?? (ownType || findType(name ?? '')));
}

function confirm(network: Network, receipt: Receipt, permanent: boolean, minEnd: number, signal: AbortSignal | undefined): Promise<void> {
  const { blobId, objectId, endEpoch } = receipt;
  return network.confirm(blobId, 'stored as requested', signal, (proven) => {
    const provenEnd = permanent || objectId === undefined ? proven.permanentEndEpoch : proven.deletable.get(objectId);
    return endEpoch >= minEnd && (provenEnd ?? 0) >= endEpoch;
  });
}

/** The journal's note of a resumable upload. Its key covers content and options, so that only the same store resumes it. */
async function openNote(source: Source, settings: unknown[], { journal, idempotencyKey, signal }: StoreOptions) {
  if (journal === undefined || source.size <= PART_SIZE) return undefined;
  const parts = [JSON.stringify([settings, idempotencyKey])];
  for (let offset = 0; offset < source.size; offset += PART_SIZE) {
    signal?.throwIfAborted();
    parts.push(await sha256Of(await source.read(offset, Math.min(PART_SIZE, source.size - offset))));
  }
  const key = `upload/${await sha256Of(utf8(parts.join('')))}`;
  const [notedKey, uploadId] = (await journal.get(key))?.split(' ') ?? [];
  return {
    idempotencyKey: notedKey,
    uploadId,
    save: (usedKey: string, startedId: string) => journal.set(key, `${usedKey} ${startedId}`),
    forget: () => journal.delete(key),
  };
}
