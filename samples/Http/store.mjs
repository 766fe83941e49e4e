// node store.mjs
import { readFile } from 'node:fs/promises';

const gateway = process.env.G;
const photo = await readFile('photo.jpg');
const response = await fetch(`${gateway}/v1/blobs?epochs=5`, { method: 'PUT', body: photo });
if (!response.ok) throw new Error(await response.text());
const { newlyCreated, alreadyCertified } = await response.json();
const blobId = newlyCreated?.blobObject.blobId ?? alreadyCertified.blobId;
const copy = await (await fetch(`${gateway}/v1/blobs/${blobId}`)).arrayBuffer();
console.log(blobId, copy.byteLength);
