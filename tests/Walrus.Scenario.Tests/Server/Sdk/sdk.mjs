// One step of the official client against a running network: node sdk.mjs STEP GATEWAY ARGUMENT…; the result is one line of JSON.
import { readFile, writeFile } from 'node:fs/promises';
import { WalrusClient, packageConfig, suiClientOf } from './ledger.mjs';

const [step, gateway, ...given] = process.argv.slice(2);
const client = new WalrusClient({
  packageConfig,
  suiClient: await suiClientOf(gateway),
  storageNodeUrlScheme: 'http',
  uploadRelay: { host: gateway },
});
const base64 = (bytes) => Buffer.from(bytes).toString('base64');
const certificate = ({ signers, serializedMessage, signature }) => ({ signers, serialized_message: [...serializedMessage], signature: base64(signature) });

const steps = {
  /** What has to be registered on the ledger before the bytes can be stored. */
  async describe(file) {
    const { blobId, rootHash } = await client.computeBlobMetadata({ bytes: await readFile(file) });
    return { blobId, rootHash: Buffer.from(rootHash).toString('hex') };
  },

  /** Encodes here and stores on the nodes. */
  async store(file, blobObjectId) {
    const encoded = await client.encodeBlob(await readFile(file));
    const confirmations = await client.writeEncodedBlobToNodes({ ...encoded, deletable: true, objectId: blobObjectId });
    return certificate(await client.certificateFromConfirmations({ confirmations, blobId: encoded.blobId, deletable: true, blobObjectId }));
  },

  /** Has the upload relay encode and store. */
  async relay(file, blobObjectId) {
    const blob = await readFile(file);
    const { blobId } = await client.computeBlobMetadata({ bytes: blob });
    return certificate((await client.writeBlobToUploadRelay({ blobId, blob, deletable: true, blobObjectId })).certificate);
  },

  /** Packs files into a quilt, given as NAME=TEXT. */
  async pack(file, ...files) {
    const blobs = files.map((entry) => entry.split('=')).map(([identifier, text]) => ({ identifier, contents: Buffer.from(text), tags: { from: identifier } }));
    await writeFile(file, (await client.encodeQuilt({ blobs })).quilt);
    return {};
  },

  async read(blobId) {
    return base64(await client.readBlob({ blobId }));
  },

  async status(blobId) {
    return client.getVerifiedBlobStatus({ blobId });
  },

  async files(...ids) {
    const files = await client.getFiles({ ids });
    return Promise.all(files.map(async (file) => ({ name: await file.getIdentifier(), tags: await file.getTags(), text: await file.text() })));
  },
};

process.stdout.write(JSON.stringify(await steps[step](...given)));
