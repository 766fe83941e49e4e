import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { toBlobId } from '../src/encoding/ids.ts';
import { WalrusClient, type WalrusClientOptions } from '../src/index.ts';
import { failure, textOf } from './support/checks.ts';
import { listen, serve } from './support/http.ts';
import { infoOf } from './support/memory-gateway.ts';

const BLOB = toBlobId(new Uint8Array(32));
const stored = { alreadyCertified: { blobId: BLOB, endEpoch: 9 } };

/** A trusted gateway that describes its network, and leaves all other requests to the handler. */
async function gatewayWith(t: TestContext, handle: RequestListener, options: WalrusClientOptions = {}) {
  const requests: IncomingMessage[] = [];
  const url = await serve(t, (request, response) => {
    if (request.url?.endsWith('/v1/ledger/info')) {
      response.end(JSON.stringify(infoOf(22)));
    } else {
      requests.push(request);
      request.resume().on('end', () => handle(request, response));
    }
  });
  return { url, requests, walrus: new WalrusClient(url, { trustGateway: true, retryDelay: 0, ...options }) };
}

function refuse(response: ServerResponse, status: number, reason: string, headers = {}): void {
  response.writeHead(status, headers).end(JSON.stringify({ error: { message: 'Not now.', details: [{ reason }] } }));
}

test('a silent gateway is given up on', async (t) => {
  const { walrus } = await gatewayWith(t, () => undefined, { timeout: 20, maxAttempts: 2 });
  assert.ok((await failure(walrus.read(BLOB), 'Unavailable', /sent nothing for 20 ms/)).isTransient);
});

test('a gateway that falls silent within an answer is given up on', async (t) => {
  const stall: RequestListener = (_, response) => response.writeHead(200, { 'Content-Length': 10 }).write('12345');
  const { walrus } = await gatewayWith(t, stall, { timeout: 50, maxAttempts: 1 });
  await failure(walrus.read(BLOB), 'Unavailable', /sent nothing/);
});

test('a read waits for the end of a storage challenge', async (t) => {
  let refusals = 4;
  const hold: RequestListener = (_, response) => (refusals-- > 0 ? refuse(response, 503, 'READS_PAUSED') : response.end('free'));
  const { walrus } = await gatewayWith(t, hold, { maxAttempts: 2 });
  assert.equal(textOf(await walrus.read(BLOB)), 'free');
});

test('a read is not held for more than an hour', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  const hold: RequestListener = (_, response) => {
    t.mock.timers.tick(1_800_000);
    refuse(response, 503, 'READS_PAUSED');
  };
  const { walrus, requests } = await gatewayWith(t, hold, { maxAttempts: 2 });
  await failure(walrus.read(BLOB), 'Unavailable');
  assert.equal(requests.length, 4);
});

test('a closed port is named', async () => {
  const server = createServer();
  const url = `http://127.0.0.1:${await listen(server)}`;
  await once(server.close(), 'close');
  const error = await failure(new WalrusClient(url, { retryDelay: 0 }).store('x'), 'Unavailable', new RegExp(`${url} .*ECONNREFUSED`));
  assert.equal(error.mayHavePaid, false);
});

test('a store whose connection is reset is repeated under one key, with a new token each time', async (t) => {
  let tokens = 0;
  const { walrus, requests } = await gatewayWith(t, (request) => request.socket.resetAndDestroy(), { uploadTokens: () => `t${++tokens}` });
  const error = await failure(walrus.store('x'), 'Unavailable');
  assert.ok(error.mayHavePaid && error.idempotencyKey);
  assert.deepEqual(
    requests.map(({ headers }) => [headers['idempotency-key'], headers.authorization]),
    [1, 2, 3, 4].map((attempt) => [error.idempotencyKey, `Bearer t${attempt}`]),
  );
});

test('a read resumes where each reset left it, for as long as it advances', async (t) => {
  const text = 'abcdefgh';
  let open: ServerResponse | undefined;
  const sendOneByte: RequestListener = (request, response) => {
    const start = Number(/\d+/.exec(request.headers.range ?? '0')?.[0]);
    response.writeHead(206, { 'Content-Range': `bytes ${start}-7/8`, 'Content-Length': 8 - start }).write(text.charAt(start));
    open = start < 7 ? response : undefined;
  };
  const { walrus, requests } = await gatewayWith(t, sendOneByte, { maxAttempts: 2 });
  let received = '';
  for await (const part of await walrus.openRead(BLOB)) {
    received += textOf(part);
    open?.socket?.resetAndDestroy();
  }
  assert.equal(received, text);
  assert.equal(requests.length, 8);
});

test('a refusal is not repeated, and keeps its reason', async (t) => {
  const { walrus, requests } = await gatewayWith(t, (_, response) => refuse(response, 400, 'EInsufficientBalance'));
  const { reason, status, mayHavePaid, isTransient } = await failure(walrus.store('x'), 'Refused', /400: Not now/);
  assert.deepEqual([reason, status, mayHavePaid, isTransient, requests.length], ['EInsufficientBalance', 400, false, false, 1]);
});

test('statuses become codes, and text from a gateway is cut and cleaned', async (t) => {
  let status = 0;
  const { walrus } = await gatewayWith(t, (_, response) => response.writeHead(status).end(`\u001b[2Jno\n${'x'.repeat(1e6)}`));
  for (const [next, code] of [
    [402, 'PaymentRequired'],
    [404, 'NotFound'],
    [451, 'Refused'],
    [502, 'Unavailable'],
  ] as const) {
    status = next;
    await failure(walrus.read(BLOB), code, /: \[2Jno x{400,500}$/);
  }
});

test('a busy gateway gets the pause that it asks for, and pauses double up to a limit', async (t) => {
  const pauses = [7000, 2222, 30_000];
  const realTimeout = setTimeout;
  const timers = t.mock.method(globalThis, 'setTimeout', (wake: () => void, delay: number, ...rest: []) => {
    return realTimeout(wake, pauses.includes(delay) ? 0 : delay, ...rest);
  });
  const busy = (seconds: string) => new Response(null, { status: 429, headers: { 'Retry-After': seconds } });
  const answers = [busy('7'), new Response(null, { status: 503 }), busy('3600'), new Response('a')];
  const fetch = () => Promise.resolve(answers.shift() ?? assert.fail());
  assert.equal(textOf(await new WalrusClient('http://gateway.invalid', { trustGateway: true, retryDelay: 1111, fetch }).read(BLOB)), 'a');
  const delays = timers.mock.calls.map((call) => call.arguments[1] ?? 0);
  assert.deepEqual(
    delays.filter((delay) => pauses.includes(delay)),
    pauses,
  );
});

test('dates are right on a network that is still at block 0', async () => {
  const info = { ...infoOf(4), epochStart: null, head: { time: '1970-01-01T00:00:00.000Z' } };
  const fetch = (url: URL) => Promise.resolve(Response.json(url.search.includes('epochs=8&') ? stored : info));
  const expiresOn = new Date(Date.now() + 7.5 * 86_400_000);
  const blob = await new WalrusClient('http://gateway.invalid', { trustGateway: true, fetch }).store('x', { expiresOn });
  assert.ok(blob.expiresOn >= expiresOn);
});

test('cancelling ends a request, and the pause after one', async (t) => {
  const reason = new Error('enough');
  const waiting = new AbortController();
  const { walrus } = await gatewayWith(t, () => waiting.abort(reason));
  await assert.rejects(walrus.store('x', { signal: waiting.signal }), reason);
  await assert.rejects(walrus.read(BLOB, { signal: waiting.signal }), reason);

  const pausing = new AbortController();
  const fetch = () => {
    setImmediate(() => pausing.abort(reason));
    return Promise.reject(new Error('down'));
  };
  await assert.rejects(new WalrusClient('http://gateway.invalid', { fetch }).read(BLOB, { signal: pausing.signal }), reason);
});

test('cancelling a stream closes its connection', async (t) => {
  const { walrus, requests } = await gatewayWith(t, (_, response) => response.write('a'));
  const reader = (await walrus.openRead(BLOB)).getReader();
  await reader.read();
  const closed = new Promise((resolve) => requests[0]?.socket.on('close', resolve));
  const pending = reader.read();
  await reader.cancel();
  await closed;
  assert.equal((await pending).done, true);
});

test('a proxy may ignore a range, but not send another', async (t) => {
  const ignoring = await gatewayWith(t, (_, response) => response.end('abcdefgh'));
  assert.deepEqual((await Array.fromAsync(await ignoring.walrus.openRead(BLOB, { offset: 2, length: 3 }))).map(textOf), ['cde']);
  const shifting = await gatewayWith(t, (_, response) => response.writeHead(206, { 'Content-Range': 'bytes 20-22/80' }).end('abc'));
  await failure(shifting.walrus.read(BLOB, { offset: 2, length: 3 }), 'VerificationFailed', /another range/);
});

test('a malformed receipt, or one for another blob, is refused', async (t) => {
  let answer = '';
  const { walrus } = await gatewayWith(t, (_, response) => response.end(answer), { trustGateway: false });
  const cases: [string, RegExp][] = [
    ['<html>', /not JSON/],
    ['{}', /names no blob/],
    ['{"alreadyCertified":{"blobId":"../x","endEpoch":9}}', /blobId is not a blob id/],
    [JSON.stringify(stored), /but the content is blob/],
  ];
  for (const [body, problem] of cases) {
    answer = body;
    assert.ok((await failure(walrus.store('x'), 'VerificationFailed', problem)).mayHavePaid);
  }
});

test('an upload that the gateway always loses is given up on, and stays at that gateway', async (t) => {
  const { walrus, requests } = await gatewayWith(t, (request, response) => {
    if (request.method === 'PUT') response.writeHead(201, { Location: 'http://elsewhere.invalid/?upload=abc' }).end();
    else response.writeHead(404).end();
  });
  await failure(walrus.store(new Uint8Array((4 << 20) + 1)), 'Unavailable', /upload was interrupted/);
  assert.deepEqual(
    requests.slice(1, 3).map(({ method, url }) => `${method} ${url}`),
    ['PATCH /v1/blobs?upload=abc', 'HEAD /v1/blobs?upload=abc'],
  );
  assert.equal(requests.filter((request) => request.method === 'PUT').length, 4);
});

test("a gateway's path is kept", async (t) => {
  const { url, requests } = await gatewayWith(t, (_, response) => response.end());
  await new WalrusClient(`${url}/walrus`, { trustGateway: true }).read(BLOB);
  assert.equal(requests[0]?.url, `/walrus/v1/blobs/${BLOB}`);
});

test('a gateway without collections is named before anything is stored', async (t) => {
  const { walrus, requests } = await gatewayWith(t, (_, response) => refuse(response, 404, 'NOT_FOUND'));
  await failure(walrus.collections.publish({ a: 'a' }), 'Refused', /may need a newer release/);
  assert.deepEqual(
    requests.map((request) => request.method),
    ['GET'],
  );
});

test('a journal remembers an upload that was interrupted, but not one that was refused', async (t) => {
  let status = 503;
  const { walrus } = await gatewayWith(
    t,
    (request, response) => {
      response.writeHead(request.method === 'PUT' ? 201 : status, { Location: '?upload=abc' }).end();
    },
    { maxAttempts: 1 },
  );
  const [content, journal] = [new Uint8Array((4 << 20) + 1), new Map<string, string>()];
  const first = await failure(walrus.store(content, { journal }), 'Unavailable');
  assert.deepEqual([...journal.values()], [`${first.idempotencyKey} abc`]);
  status = 400;
  assert.equal((await failure(walrus.store(content, { journal }), 'Refused')).idempotencyKey, first.idempotencyKey);
  assert.equal(journal.size, 0);
});
