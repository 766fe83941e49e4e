import { parsing } from '../errors.ts';
import type { Gateway } from '../gateway/gateway.ts';
import { type CompactMetadata, matchesContent, parseCompactMetadata } from './compact-metadata.ts';
import { fetchMetadata } from './rows.ts';

/** A compact or balanced blob whose metadata has been checked against its id. */
export class CompactBlob {
  readonly #metadata: CompactMetadata;

  private constructor(metadata: CompactMetadata) {
    this.#metadata = metadata;
  }

  /**
   * Fetches and verifies a blob's metadata. Returns undefined if the gateway has no metadata, or reports that the blob has the full
   * encoding. The caller must then verify the blob in another way.
   */
  static async find(gateway: Gateway, blobId: string, shards: number, signal: AbortSignal | undefined): Promise<CompactBlob | undefined> {
    const response = await fetchMetadata(gateway, blobId, shards, signal);
    if (!response) return undefined;
    const metadata = parsing('VerificationFailed', `The metadata of blob ${blobId}`, () => parseCompactMetadata(response, blobId, shards));
    return metadata && new CompactBlob(metadata);
  }

  hasContent(bytes: Uint8Array): boolean {
    return matchesContent(this.#metadata, bytes);
  }
}
