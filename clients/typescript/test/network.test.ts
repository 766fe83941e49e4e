import { after, before, describe } from 'node:test';
import { blobTests } from './network/blobs.ts';
import { collectionTests } from './network/collections.ts';
import { compactTests } from './network/compact.ts';
import { encryptionTests } from './network/encryption.ts';
import { genesisTests } from './network/genesis.ts';
import { ignoringTests } from './network/ignoring.ts';
import { keepingTests } from './network/keeping.ts';
import { privateCollectionTests } from './network/private-collections.ts';
import { publishingTests } from './network/publishing.ts';
import { siteLifetimeTests, siteTests } from './network/sites.ts';
import { stakingTests } from './network/staking.ts';
import { TestServer } from './support/server.ts';

// A server takes seconds to start, so these tests share one. They run in turn, because some move its clock.
describe('a real network', () => {
  const server = new TestServer();
  before(() => server.start());
  after(() => server.stop());

  describe('blobs', () => blobTests(server));
  describe('encryption', () => encryptionTests(server));
  describe('collections', () => collectionTests(server));
  describe('publishing', () => publishingTests(server));
  describe('private collections', () => privateCollectionTests(server));
  describe('ignore rules', () => ignoringTests(server));
  describe('the compact encoding', () => compactTests(server));
  describe('sites', () => siteTests(server));
  describe('a trusted genesis', () => genesisTests(server));
  describe('keeping', () => keepingTests(server));
  describe("a site's lifetime", () => siteLifetimeTests(server));
  describe('staking', () => stakingTests(server));
});
