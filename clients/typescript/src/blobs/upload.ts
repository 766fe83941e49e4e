import * as json from '../encoding/json.ts';
import { demand, hasCode, WalrusError } from '../errors.ts';
import type { Answer } from '../gateway/answer.ts';
import type { Gateway, GatewayRequest, Query } from '../gateway/gateway.ts';
import type { Retries } from '../gateway/retries.ts';
import type { CallOptions, WalrusClientOptions } from '../options.ts';
import type { Source } from './content.ts';

/** Longer content is sent as a resumable upload, in parts of this size. */
export const PART_SIZE = 4 << 20;

export interface UploadOrder extends CallOptions {
  readonly query: Query;
  readonly headers: Record<string, string>;
  readonly idempotencyKey: string;
  readonly tokens: WalrusClientOptions['uploadTokens'];
  /** A resumable upload that an earlier call has started. */
  readonly uploadId?: string | undefined;
  readonly onStart?: ((uploadId: string) => unknown) | undefined;
  readonly onProgress?: ((bytes: number) => void) | undefined;
}

/** What the gateway says it stored. */
export interface Receipt {
  readonly blobId: string;
  readonly objectId: string | undefined;
  readonly endEpoch: number;
  /** False if the gateway found an earlier copy. */
  readonly isNew: boolean;
}

const outcome = json.record({
  newlyCreated: json.optional(
    json.record({ blobObject: json.record({ id: json.objectId, blobId: json.blobId, storage: json.record({ endEpoch: json.count }) }) }),
  ),
  alreadyCertified: json.optional(json.record({ blobId: json.blobId, object: json.optional(json.objectId), endEpoch: json.count })),
});

const receipt: json.Shape<Receipt> = (value, name) => {
  const { newlyCreated, alreadyCertified } = outcome(value, name);
  const created = newlyCreated?.blobObject;
  if (created) return { blobId: created.blobId, objectId: created.id, endEpoch: created.storage.endEpoch, isNew: true };
  demand(alreadyCertified !== undefined, 'it names no blob');
  return { blobId: alreadyCertified.blobId, objectId: alreadyCertified.object, endEpoch: alreadyCertified.endEpoch, isNew: false };
};

/** One store at a gateway, through all its attempts (HTTP API 5.1 and 5.3). */
export class Upload {
  readonly #gateway: Gateway;
  readonly #source: Source;
  readonly #order: UploadOrder;
  readonly #retries: Retries;
  #uploadId: string | undefined;
  #mayHavePaid = false;

  constructor(gateway: Gateway, source: Source, order: UploadOrder) {
    this.#gateway = gateway;
    this.#source = source;
    this.#order = order;
    this.#retries = gateway.retries(order.signal);
    this.#uploadId = order.uploadId;
  }

  async run(): Promise<Receipt> {
    try {
      const stored = await this.#retries.run(() => (this.#source.size > PART_SIZE ? this.#sendParts() : this.#sendWhole()));
      this.#order.onProgress?.(this.#source.size);
      return stored;
    } catch (error) {
      if (error instanceof WalrusError) error.mayHavePaid = this.#mayHavePaid;
      throw error;
    }
  }

  async #sendWhole(): Promise<Receipt> {
    this.#order.onProgress?.(0);
    return this.#complete({ ...(await this.#firstRequest({})), body: await this.#source.read(0, this.#source.size) });
  }

  async #sendParts(): Promise<Receipt> {
    const { size } = this.#source;
    try {
      let offset = (await this.#findOffset()) ?? (await this.#start());
      for (; size - offset > PART_SIZE; offset += PART_SIZE) {
        this.#order.onProgress?.(offset);
        await this.#send(await this.#partRequest(offset, PART_SIZE));
        this.#retries.reached(offset + PART_SIZE);
      }
      this.#order.onProgress?.(offset);
      return await this.#complete(await this.#partRequest(offset, size - offset));
    } catch (error) {
      // The gateway has another offset, or has lost the upload. The next attempt asks it.
      if (this.#uploadId === undefined || !(error instanceof WalrusError) || (error.status !== 409 && error.status !== 404)) throw error;
      throw new WalrusError('Unavailable', `The upload was interrupted. ${error.message}`, { cause: error });
    }
  }

  async #start(): Promise<number> {
    const answer = await this.#send(await this.#firstRequest({ 'Upload-Complete': '?0', 'Upload-Length': String(this.#source.size) }));
    // Only the id is used, so that a gateway cannot direct the content elsewhere.
    const uploadId = /[?&]upload=([\w.~-]+)/.exec(answer.headers.get('Location') ?? '')?.[1];
    if (uploadId === undefined) throw new WalrusError('VerificationFailed', 'The gateway started an upload, but did not name it.');
    this.#uploadId = uploadId;
    await this.#order.onStart?.(uploadId);
    return 0;
  }

  /** The bytes that the gateway has, or undefined if it has no such upload. */
  async #findOffset(): Promise<number | undefined> {
    if (this.#uploadId === undefined) return undefined;
    try {
      const answer = await this.#send({ method: 'HEAD', query: { upload: this.#uploadId } });
      const offset = answer.headers.get('Upload-Offset') ?? '';
      if (/^\d+$/.test(offset) && Number(offset) <= this.#source.size) return Number(offset);
      throw new WalrusError('VerificationFailed', `The gateway reports an offset outside the ${this.#source.size} bytes of the upload.`);
    } catch (error) {
      if (!hasCode(error, 'NotFound')) throw error;
      this.#uploadId = undefined;
      return undefined;
    }
  }

  async #firstRequest(extra: Record<string, string>): Promise<GatewayRequest> {
    const { query, headers, idempotencyKey, tokens } = this.#order;
    const authorization = tokens ? { Authorization: `Bearer ${await tokens()}` } : {};
    return { method: 'PUT', query, headers: { ...headers, ...extra, ...authorization, 'Idempotency-Key': idempotencyKey } };
  }

  async #partRequest(offset: number, length: number): Promise<GatewayRequest> {
    const headers = {
      'Content-Type': 'application/partial-upload',
      'Upload-Offset': String(offset),
      'Upload-Complete': offset + length === this.#source.size ? '?1' : '?0',
    };
    return { method: 'PATCH', query: { upload: this.#uploadId }, headers, body: await this.#source.read(offset, length), work: length };
  }

  /** Sends a request whose answer is in its headers. */
  async #send(request: GatewayRequest): Promise<Answer> {
    const answer = await this.#gateway.send('v1/blobs', { ...request, signal: this.#order.signal });
    await answer.bytes(PART_SIZE);
    return answer;
  }

  /** Sends the request that makes the gateway pay. */
  async #complete(request: GatewayRequest): Promise<Receipt> {
    try {
      const answer = await this.#gateway.send('v1/blobs', { ...request, work: this.#source.size, signal: this.#order.signal });
      return await answer.json(receipt);
    } catch (error) {
      this.#mayHavePaid ||= !(error instanceof WalrusError && error.status !== undefined && error.status < 500);
      throw error;
    }
  }
}
