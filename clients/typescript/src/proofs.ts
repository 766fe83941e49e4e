// Verification without a gateway.

export { computeBlobId } from './blobs/blob-id.ts';
export type { Committee, Member } from './proofs/committee.ts';
export { type Genesis, parseGenesis } from './proofs/genesis.ts';
export { type Availability, type Trust, verifyProof } from './proofs/verify.ts';
