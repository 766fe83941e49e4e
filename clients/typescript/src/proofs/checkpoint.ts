import type { BcsReader } from '../encoding/bcs-reader.ts';
import { BcsWriter } from '../encoding/bcs-writer.ts';
import { utf8 } from '../encoding/bytes.ts';
import { ledgerHash } from '../encoding/hashes.ts';
import { demand } from '../errors.ts';
import { type Certificate, type Committee, hashOfMembers, readCertificate, requireQuorum, requireSignature } from './committee.ts';

// Type 8, version 0, application 3.
const CHECKPOINT_INTENT = [8, 0, 3];

/** A block's header, and its committee's certificate. Hashes are in hex. */
export interface Checkpoint {
  readonly networkId: string;
  readonly height: number;
  readonly time: number;
  readonly epoch: number;
  readonly availabilityRoot: string;
  readonly committeeHash: string;
  readonly nextCommitteeHash: string | undefined;
  readonly headerHash: string;
  readonly certificate: Certificate;
}

export function readCheckpoint(reader: BcsReader): Checkpoint {
  const [header, bytes] = reader.withBytes(() => readHeader(reader));
  return { ...header, headerHash: ledgerHash(utf8('walrus-cloud/header/1'), bytes).toHex(), certificate: readCertificate(reader) };
}

/** Step 4 of ledger format 5. */
export function requireCheckpoint(checkpoint: Checkpoint, networkId: string, committee: Committee): void {
  const { height, epoch, certificate } = checkpoint;
  demand(checkpoint.networkId === networkId, `block ${height} belongs to another network`);
  demand(
    epoch === committee.epoch && checkpoint.committeeHash === hashOfMembers(committee.members),
    `block ${height} names another committee than that of epoch ${committee.epoch}`,
  );
  const message = new BcsWriter().fixed(CHECKPOINT_INTENT).u32(epoch).u64(height).hash(checkpoint.headerHash).toBytes();
  demand(certificate.message.toHex() === message.toHex(), `the certificate is not for block ${height} with this header`);
  const keys = requireQuorum(committee.members, certificate.bitmap).map((member) => member.key);
  requireSignature(keys, message, certificate.signature);
}

function readHeader(reader: BcsReader) {
  const version = reader.u8();
  demand(version === 1, `headers of version ${version} are not supported`);
  const networkId = reader.objectId();
  const height = reader.u53();
  reader.fixed(32); // the previous block
  const time = reader.u53();
  const epoch = reader.u32();
  reader.fixed(2 * 32); // the roots of transactions and events
  const availabilityRoot = reader.hash();
  const committeeHash = reader.hash();
  return { networkId, height, time, epoch, availabilityRoot, committeeHash, nextCommitteeHash: reader.option(() => reader.hash()) };
}
