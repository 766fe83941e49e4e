// Stands in for a Sui node: answers the objects that the official client reads, from the ledger API of a gateway.
import { pathToFileURL } from 'node:url';

const packages = pathToFileURL(`${process.env.SDK_PACKAGES}/@mysten/`).href;
const load = (file) => import(packages + file);
const [{ SystemStateInnerV1 }, { System }, { StakingInnerV1 }, { Staking }, { StakingPool }, { Field }] = await Promise.all([
  'system_state_inner', 'system', 'staking_inner', 'staking', 'staking_pool',
].map((name) => load(`walrus/dist/contracts/walrus/${name}.mjs`)).concat(load('walrus/dist/utils/bcs.mjs')));
const { ClientCache } = await load('sui/dist/client/cache.mjs');
const { bcs } = await load('sui/dist/bcs/index.mjs');
const { deriveDynamicFieldID, fromBase64 } = await load('sui/dist/utils/index.mjs');
export const { WalrusClient } = await load('walrus/dist/index.mjs');

const address = (number) => `0x${number.toString(16).padStart(64, '0')}`;
const [packageId, systemObjectId, stakingPoolId, empty] = [1, 2, 3, 0].map(address);
const version = 1;
const noTable = { id: empty, size: 0 };
const noPending = [{ contents: [] }];
const noAmount = { value: 0 };
const nobody = { Address: empty };

export const packageConfig = { systemObjectId, stakingPoolId };

const key = (member) => ({ bytes: [...fromBase64(member.blsKey)] });
const shardsOf = (committee) => [{ contents: (committee?.members ?? []).map((member) => ({ key: member.nodeId, value: member.shards })) }];

const systemState = ({ committee, nShards, prices, capacity }) => SystemStateInnerV1.serialize({
  committee: {
    members: committee.members.map((member) => ({ public_key: key(member), weight: member.shards.length, node_id: member.nodeId })),
    n_shards: nShards,
    epoch: committee.epoch,
    total_aggregated_key: { bytes: [] },
  },
  total_capacity_size: capacity.totalBytes,
  used_capacity_size: capacity.usedBytes,
  storage_price_per_unit_size: prices.storagePricePerUnit,
  write_price_per_unit_size: prices.writePricePerUnit,
  future_accounting: { current_index: 0, length: 0, ring_buffer: [] },
  event_blob_certification_state: { latest_certified_blob: null, aggregate_weight_per_blob: { contents: [] } },
  deny_list_sizes: { id: empty },
});

const stakingState = ({ committee, previousCommittee, nShards, epoch, epochDurationMs }) => StakingInnerV1.serialize({
  n_shards: nShards,
  epoch_duration: epochDurationMs,
  first_epoch_start: 0,
  pools: noTable,
  epoch,
  active_set: { id: empty },
  next_committee: null,
  committee: shardsOf(committee),
  previous_committee: shardsOf(previousCommittee),
  next_epoch_params: null,
  epoch_state: { EpochChangeDone: 0 },
  next_epoch_public_keys: { id: empty },
});

const pool = (member) => StakingPool.serialize({
  id: member.nodeId,
  state: { Active: null },
  voting_params: { storage_price: 0, write_price: 0, node_capacity: 0 },
  node_info: {
    name: member.name,
    node_id: member.nodeId,
    network_address: new URL(member.url).host,
    public_key: key(member),
    next_epoch_public_key: null,
    network_public_key: [],
    metadata: { id: empty },
  },
  activation_epoch: 0,
  latest_epoch: 0,
  wal_balance: 0,
  num_shares: 0,
  pending_shares_withdraw: noPending,
  pre_active_withdrawals: noPending,
  pending_commission_rate: noPending,
  commission_rate: 0,
  exchange_rates: noTable,
  pending_stake: noPending,
  rewards_pool: noAmount,
  commission: noAmount,
  commission_receiver: nobody,
  governance_authorized: nobody,
  extra_fields: noTable,
});

/** What the official client calls its Sui client. */
export async function suiClientOf(gateway) {
  const info = await (await fetch(`${gateway}/v1/ledger/info`)).json();
  const shared = { version, package_id: packageId, new_package_id: null };
  const field = (parent, value) => [
    deriveDynamicFieldID(parent, 'u64', bcs.u64().serialize(version).toBytes()),
    Field(bcs.u64(), bcs.bytes(value.toBytes().length)).serialize({ id: empty, name: version, value: value.toBytes() }),
  ];
  const objects = new Map([
    [systemObjectId, System.serialize({ id: systemObjectId, ...shared })],
    [stakingPoolId, Staking.serialize({ id: stakingPoolId, ...shared })],
    field(systemObjectId, systemState(info)),
    field(stakingPoolId, stakingState(info)),
    ...info.committee.members.map((member) => [member.nodeId, pool(member)]),
  ]);
  const read = (objectId) => objects.has(objectId)
    ? { objectId, type: `${packageId}::system::System`, content: objects.get(objectId).toBytes() }
    : new Error(`The ledger has no object ${objectId}.`);
  return { cache: new ClientCache(), core: { getObjects: async ({ objectIds }) => ({ objects: objectIds.map(read) }) } };
}
