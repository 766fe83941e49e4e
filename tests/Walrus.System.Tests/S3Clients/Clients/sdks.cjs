// Sends the files of tree/ through one of the JavaScript SDKs into back/, and removes the bucket. With "list", only lists it.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { pipeline } = require('node:stream/promises');

const { ENDPOINT: endpoint, BUCKET: Bucket, AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } = process.env;

function aws() {
  const { S3, PutObjectCommand, paginateListObjectsV2 } = require('@aws-sdk/client-s3');
  const { Upload } = require('@aws-sdk/lib-storage');
  const { getSignedUrl } = require('@aws-sdk/s3-request-presigner');
  const client = new S3({ endpoint, forcePathStyle: true, credentials: { accessKeyId, secretAccessKey } });
  return {
    create: () => client.createBucket({ Bucket }),
    put(Key, file) {
      // A stream, a buffer and a multipart upload each have their own payload form.
      const { size } = fs.statSync(file);
      const params = { Bucket, Key, Body: size % 2 ? fs.readFileSync(file) : fs.createReadStream(file) };
      return size > 5 << 20 ? new Upload({ client, params }).done() : client.putObject(params);
    },
    link: Key => getSignedUrl(client, new PutObjectCommand({ Bucket, Key })),
    get: async Key => (await client.getObject({ Bucket, Key })).Body,
    async *list() {
      for await (const page of paginateListObjectsV2({ client }, { Bucket })) yield* page.Contents.map(entry => entry.Key);
    },
    remove: keys => client.deleteObjects({ Bucket, Delete: { Objects: keys.map(Key => ({ Key })) } }),
    drop: () => client.deleteBucket({ Bucket }),
  };
}

function minio() {
  const { Client } = require('minio');
  const { hostname, port, protocol } = new URL(endpoint);
  const client = new Client({ endPoint: hostname, port: +port, useSSL: protocol === 'https:', accessKey: accessKeyId, secretKey: secretAccessKey });
  return {
    create: () => client.makeBucket(Bucket),
    put: (key, file) => client.fPutObject(Bucket, key, file),
    link: key => client.presignedPutObject(Bucket, key),
    get: key => client.getObject(Bucket, key),
    async *list() {
      for await (const entry of client.listObjectsV2(Bucket, '', true)) yield entry.name;
    },
    // The client's parser for version 2 reads the key 01000 as a number, whatever the server.
    async *listExactly() {
      for await (const entry of client.listObjects(Bucket, '', true)) yield entry.name;
    },
    remove: keys => client.removeObjects(Bucket, keys),
    drop: () => client.removeBucket(Bucket),
  };
}

const filesIn = folder => fs.readdirSync(folder, { withFileTypes: true })
  .flatMap(entry => entry.isDirectory() ? filesIn(`${folder}/${entry.name}`) : `${folder}/${entry.name}`);

function inParallel(items, act) {
  const queue = items.values();
  return Promise.all(Array.from({ length: 8 }, async () => { for (const item of queue) await act(item); }));
}

async function main(sdk) {
  await sdk.create();
  const [linked, ...others] = filesIn('tree').map(file => path.relative('tree', file));
  const answer = await fetch(await sdk.link(linked), { method: 'PUT', body: fs.readFileSync(`tree/${linked}`) });
  assert.equal(answer.status, 200, await answer.text());
  await inParallel(others, key => sdk.put(key, `tree/${key}`));

  const keys = [];
  for await (const key of sdk.list()) keys.push(key);
  await inParallel(keys, async key => {
    fs.mkdirSync(path.dirname(`back/${key}`), { recursive: true });
    await pipeline(await sdk.get(key), fs.createWriteStream(`back/${key}`));
  });
  while (keys.length > 0) await sdk.remove(keys.splice(0, 1000));
  await sdk.drop();
}

async function list(sdk) {
  for await (const key of (sdk.listExactly ?? sdk.list)()) console.log(key);
}

(process.argv[3] === 'list' ? list : main)({ aws, minio }[process.argv[2]]());
