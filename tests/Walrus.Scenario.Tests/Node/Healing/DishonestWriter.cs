using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Compact;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Recovery;
using Walrus.Core.Slivers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Replication.Replica;
using Walrus.Support.Blobs;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Healing;

/// <summary>
/// Stores and certifies a blob in which one primary sliver is inconsistent with the other slivers. Each sliver is valid on its own.
/// </summary>
internal sealed class DishonestWriter
{
    private readonly WalrusNetwork _network;
    private readonly CommitteeSnapshot _committee;
    private readonly MemorySliverSink _slivers;
    private readonly Sliver _foreign;
    private readonly VerifiedBlobMetadata _metadata;

    public DishonestWriter(WalrusNetwork network, byte[] bytes, int row, EncodingType encoding = EncodingType.RS2)
    {
        _network = network;
        _committee = network.Services(0).GetRequiredService<CommitteeDirectory>().Current;
        _slivers = new MemorySliverSink(_committee.Parameters, bytes.Length, encoding, pairs: null);
        BlobEncoder encoder = new(_committee.Parameters) { EncodingType = encoding };
        BlobMetadata honest = encoder.Encode(new MemoryBlobSource(bytes), _slivers).Metadata;
        Sliver original = _slivers[new SliverPairIndex(row), Axis.Primary];
        byte[] data = original.Data.ToArray();
        data[^1] ^= 1;
        _foreign = new Sliver(Axis.Primary, original.Index, original.SymbolSize, data);
        BlobMetadata altered = ReplaceRoot(honest, row);
        _metadata = VerifiedBlobMetadata.Verify(altered.ComputeBlobId(), altered, _committee.Parameters);
    }

    public BlobId Blob => _metadata.BlobId;

    public VerifiedBlobMetadata Metadata => _metadata;

    /// <summary>Registers, uploads and certifies the blob like an ordinary writer.</summary>
    public async Task StoreAsync()
    {
        IServiceProvider services = _network.Services(0);
        AccountSubmitter account =
            services.GetRequiredService<AccountSubmitters>().For(services.GetRequiredService<ProcessAccount>().Account);
        ulong size = (ulong)_metadata.Parameters.EncodedLength(_metadata.UnencodedLength, _metadata.EncodingType);
        TransactionEffects registered = await account.SubmitAsync(new TransactionBuilder()
            .Add(new ReserveSpace(size, 3), out ObjectArgument space)
            .Add(new RegisterBlob(
                space, Blob, _metadata.Metadata.ComputeRoot(), (ulong)_metadata.UnencodedLength,
                (byte)_metadata.EncodingType, Deletable: false)));
        ConfirmationAggregator collected = new(
            _committee.Certifying, new ProtocolMessage(_committee.Epoch, new StorageConfirmation(Blob, BlobPersistence.Permanent)));
        for (ushort index = 0; index < _committee.Members.Length; index++)
            collected.Add(index, await UploadAsync(_committee.Members[index], services.GetRequiredService<StorageNodeClients>()));
        Certificate certificate = collected.TryCertify()!.ForLedger(_committee.Members.Length);
        await account.SubmitAsync(new TransactionBuilder().Add(new CertifyBlob(registered.Created[^1], certificate)));
    }

    private BlobMetadata ReplaceRoot(BlobMetadata honest, int row)
    {
        if (honest.EncodingType == EncodingType.Compact)
            return new(
                honest.EncodingType, honest.UnencodedLength, honest.ColumnRoots.SetItem(row, CompactColumns.TreeOf(_foreign).Root),
                honest.RowHashes);
        Bytes32 root = new SliverExpansion(_foreign, _committee.Parameters).Root;
        return new(honest.EncodingType, honest.UnencodedLength, honest.Pairs.SetItem(row, honest.Pairs[row] with { PrimaryRoot = root }));
    }

    private async Task<SignedMessage> UploadAsync(CommitteeMember member, StorageNodeClients clients)
    {
        StorageNodeClient node = clients.For(member.Url);
        CancellationToken test = TestContext.Current.CancellationToken;
        await node.PutMetadataAsync(Blob, BcsFormat.ToBytes(_metadata.Metadata), test);
        foreach (SliverPairIndex pair in _committee.PairsOf(member, Blob))
        {
            Sliver primary = pair.Value == _foreign.Index.Value ? _foreign : _slivers[pair, Axis.Primary];
            await node.PutSliverAsync(Blob, pair, Axis.Primary, primary.ToBytes(), test);
            if (!_metadata.HasColumns)
                await node.PutSliverAsync(Blob, pair, Axis.Secondary, _slivers[pair, Axis.Secondary].ToBytes(), test);
        }

        return await node.GetConfirmationAsync(Blob, BlobPersistence.Permanent, TimeSpan.Zero, test);
    }
}
