import assert from 'node:assert/strict';
import { test } from 'node:test';
import { itemAt } from '../../src/arrays.ts';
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

  test('a stake needs a known node and a whole WAL', async () => {
    const { account } = await server.owner();
    await failure(account.stake('nobody', WAL), 'NotFound', /no storage node "nobody"/);
    await assert.rejects(account.stake('node-1', WAL - 1n), RangeError);
  });
}
