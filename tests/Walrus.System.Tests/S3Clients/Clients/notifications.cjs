// With "parse", checks the webhook bodies on standard input against AWS's schema. With "listen", receives an event through minio-js.
const assert = require('node:assert/strict');
const { once } = require('node:events');
const fs = require('node:fs');

function parse() {
  const { S3Schema } = require('@aws-lambda-powertools/parser/schemas');
  for (const line of fs.readFileSync(0, 'utf8').trim().split('\n')) {
    const [record] = S3Schema.parse(JSON.parse(line)).Records;
    console.log(record.eventName, decodeURIComponent(record.s3.object.key.replaceAll('+', ' ')));
  }
}

async function listen() {
  const { Client } = require('minio');
  const { ENDPOINT: endpoint, BUCKET: bucket, AWS_ACCESS_KEY_ID: accessKey, AWS_SECRET_ACCESS_KEY: secretKey } = process.env;
  const url = new URL(endpoint);
  const client = new Client({ endPoint: url.hostname, port: Number(url.port), useSSL: url.protocol === 'https:', accessKey, secretKey });
  const key = 'in/crème a+b.txt';
  const listener = client.listenBucketNotification(bucket, 'in/', '.txt', ['s3:ObjectRemoved:*', 's3:ObjectCreated:*']);
  const writing = setInterval(() => client.putObject(bucket, key, 'content'), 200);
  const [record] = await once(listener, 'notification', { signal: AbortSignal.timeout(30_000) });
  clearInterval(writing);
  listener.stop();
  assert.deepEqual([record.eventName, record.s3.object.key, record.s3.object.size], ['s3:ObjectCreated:Put', key, 7]);
}

({ parse, listen })[process.argv[2]]();
