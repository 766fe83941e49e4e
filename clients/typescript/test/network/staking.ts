import assert from 'node:assert/strict';
import { test } from 'node:test';
import { itemAt } from '../../src/arrays.ts';
import { Gateway } from '../../src/gateway/gateway.ts';
import { WalrusAccount } from '../../src/index.ts';
import { getNodes } from '../../src/ledger/holders.ts';
import { buildAction } from '../../wallet/actions.ts';
import { getQuote } from '../../wallet/quote.ts';
import { failure } from '../support/checks.ts';
import type { TestServer } from '../support/server.ts';

const WAL = 1_000_000_000n;

export function stakingTests(server: TestServer): void {
  test('a stake earns a subsidy, votes once, and pays what it was said to be worth', async () => {
    const walrus = await server.owner();
    const { account } = walrus;
    await walrus.store('Rewards are paid only while something is stored.', { epochs: 10 });
    const id = await account.stake('node-1', 100n * WAL);
    await server.advanceEpochs(2);
    await server.run('fund-subsidy', '--amount', '1000000');
    await server.advanceEpochs(1);
    const earning = itemAt(await account.listStakes(), 0);
    assert.deepEqual([earning.id, earning.nodeName, earning.canWithdraw, earning.warnings], [id, 'node-1', false, []]);
    assert.ok(itemAt(earning.earnings, 0).earned > WAL / 100n);

    await server.run('node', 'set-parameter', 'ChallengeWindows', '512', '--keys', server.keys);
    const proposal = itemAt(await account.listProposals(), 0);
    assert.deepEqual([proposal.title, proposal.isPassing], ['Maximum samples per challenge: 512', true]);
    assert.equal(await account.vote(proposal.id, false), 100n * WAL);
    const { proposals } = await server.getJson<{ proposals: { stakeAgainst: string }[] }>('v1/ledger/proposals');
    assert.equal(itemAt(proposals, 0).stakeAgainst, `${100n * WAL}`);
    await failure(account.vote(proposal.id, true), 'Refused', /no active stake that has not voted/);

    await account.requestWithdrawal(id);
    await server.advanceEpochs(2);
    await failure(account.vote(proposal.id, true), 'NotFound', /is not open/);
    const { worth, canWithdraw, isWithdrawalRequested } = itemAt(await account.listStakes(), 0);
    assert.deepEqual([canWithdraw, isWithdrawalRequested], [true, true]);
    const before = await account.getBalance();
    await account.withdraw(id);
    assert.equal((await account.getBalance()) - before, worth);
  });

  transactionTests(server);
  checkTests(server);
}

function transactionTests(server: TestServer): void {
  test('equal calls of two processes are two transactions', async () => {
    const key = WalrusAccount.generate();
    const twin = await server.owner({ account: WalrusAccount.parse(key.export()) });
    let posts = 0;
    const overtaken = async (url: URL, request: RequestInit) => {
      if (request.method === 'POST' && posts++ < 5) await twin.account.stake('node-1', WAL);
      return fetch(url, request);
    };
    await server.client({ account: key, fetch: overtaken, trustGateway: true }).account.stake('node-1', WAL);
    assert.equal((await twin.account.listStakes()).length, 6);
  });

  test('a transaction whose answers are all lost has an unknown outcome', async () => {
    const losing = async (url: URL, request: RequestInit) => {
      const response = await fetch(url, request);
      return request.method === 'POST' ? new Response(await response.bytes(), { status: 504 }) : response;
    };
    const { account } = await server.owner({ fetch: losing });
    const error = await failure(account.stake('node-1', WAL), 'Unavailable', /^The outcome of transaction \w{32,44} is unknown/);
    assert.deepEqual([error.reason, error.mayHavePaid, (await account.listStakes()).length], ['OUTCOME_UNKNOWN', true, 1]);
  });

  test('an error page of a proxy is not taken for a refusal', async () => {
    const forbidding = async (url: URL, request: RequestInit) => {
      const response = await fetch(url, request);
      if (request.method !== 'POST') return response;
      await response.bytes();
      return new Response('<html>Forbidden</html>', { status: 403 });
    };
    const { account } = await server.owner({ fetch: forbidding });
    const error = await failure(account.stake('node-1', WAL), 'Refused', /proves nothing until the account's nonce is above 0 or epoch/);
    assert.deepEqual([error.reason, error.mayHavePaid], ['OUTCOME_UNKNOWN', true]);
  });

  test('a call that is cancelled after it has sent its transaction has an unknown outcome', async () => {
    const caller = new AbortController();
    const cancelling = async (url: URL, request: RequestInit) => {
      if (request.method === 'POST') caller.abort();
      return fetch(url, request);
    };
    const { account } = await server.owner({ fetch: cancelling });
    const error = await failure(account.stake('node-1', WAL, { signal: caller.signal }), 'Unavailable', /transaction \w{32,44} is unknown/);
    assert.deepEqual([error.reason, error.mayHavePaid, error.cause], ['OUTCOME_UNKNOWN', true, caller.signal.reason]);
  });

  test("the wallet's equal quotes are two transactions", async () => {
    const { account } = await server.owner();
    const [first, second] = [await quoteStake(server, account.address, '1'), await quoteStake(server, account.address, '1')];
    assert.notDeepEqual(first.bytes, second.bytes);
  });
}

function checkTests(server: TestServer): void {
  test('a stake leaves enough to withdraw it', async () => {
    const { account } = await server.owner();
    await failure(account.stake('node-1', 1000n * WAL), 'Refused', /must keep 1,000,000 FROST/);
    await assert.rejects(quoteStake(server, account.address, '1000'), /You can stake at most 999.999 WAL/);
    await account.withdraw(await account.stake('node-1', 1000n * WAL - WAL / 1000n));
    assert.equal(await account.getBalance(), 1000n * WAL);
  });

  test('a stake that is overtaken still leaves enough to withdraw', async () => {
    const key = WalrusAccount.generate();
    const twin = await server.owner({ account: WalrusAccount.parse(key.export()) });
    const overtaken = async (url: URL, request: RequestInit) => {
      if (request.method === 'POST') await twin.account.stake('node-1', 500n * WAL);
      return fetch(url, request);
    };
    const { account } = server.client({ account: key, fetch: overtaken, trustGateway: true });
    await failure(account.stake('node-1', 500n * WAL), 'Refused', /must keep 1,000,000 FROST/);
    assert.equal(await account.getBalance(), 500n * WAL);
  });

  test("a node's warnings come before the stake", async () => {
    await server.run('node', 'set-commission', 'node-2', '100', '--keys', server.keys);
    await server.advanceEpochs(2);
    const warning = 'node-2 takes 100% of its rewards as commission.';
    const seen: string[] = [];
    const watching = (url: URL, request: RequestInit) => {
      if (request.method === 'POST') seen.push('sent');
      return fetch(url, request);
    };
    const { account } = await server.owner({ fetch: watching, onWarning: (message) => seen.push(message) });
    await account.stake('node-2', WAL);
    assert.deepEqual(seen, [warning, 'sent']);
    assert.ok((await quoteStake(server, account.address, '1', 'node-2')).effect.startsWith(`Warning: ${warning}`));
  });

  test('a stake needs a known node and a whole WAL', async () => {
    const { account } = await server.owner();
    await failure(account.stake('nobody', WAL), 'NotFound', /no storage node "nobody"/);
    await assert.rejects(account.stake('node-1', WAL - 1n), RangeError);
  });
}

/** What the dashboard's wallet shows of a stake, and the bytes that it would sign. */
async function quoteStake(server: TestServer, owner: string, amount: string, nodeName = 'node-1') {
  const gateway = new Gateway(server.url, {});
  const node = (await getNodes(gateway)).find(({ name }) => name === nodeName)?.id ?? '';
  const action = await buildAction('stake', { gateway, owner, fields: new Map(Object.entries({ node, amount })) });
  const { header, effect } = await getQuote(gateway, owner, action);
  return { effect, bytes: action.transaction.toBytes(header) };
}
