using System.Collections.Immutable;
using Walrus.Client.Reading;
using Walrus.Client.Tests.Network;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;

namespace Walrus.Client.Tests.Reading;

/// <summary>For an incorrectly encoded blob, all correct readers get the same bytes or an error (data plane 10.3).</summary>
[Scenario]
public sealed class ConsistencyTests : ReadingNetwork
{
    /// <summary>Stores a blob whose slivers have non-zero bytes beyond the length in its metadata.</summary>
    private EncodedBlob WithGarbageBehind(int length, int end)
    {
        EncodedBlob whole = EncodedBlob.Encode(Network.Parameters, EncodedBlob.Pattern(length, 3));
        Assert.Equal(Network.Parameters.SymbolSize(length), Network.Parameters.SymbolSize(end));
        EncodedBlob blob = whole.Under(new BlobMetadata(EncodingType.RS2, (ulong)end, whole.Metadata.Metadata.Pairs));
        blob.StoreOn(Network);
        return blob;
    }

    /// <summary>Stores a blob in which one primary sliver comes from a different blob.</summary>
    private EncodedBlob WithForeignRow(int row)
    {
        EncodedBlob first = EncodedBlob.Encode(Network.Parameters, EncodedBlob.Pattern(5000, 3));
        EncodedBlob second = EncodedBlob.Encode(Network.Parameters, EncodedBlob.Pattern(5000, 4));
        ImmutableArray<SliverPairMetadata> pairs = first.Metadata.Metadata.Pairs;
        SliverPairMetadata foreign = pairs[row] with { PrimaryRoot = second.Metadata.Metadata.Pairs[row].PrimaryRoot };
        EncodedBlob blob = first.Under(new BlobMetadata(EncodingType.RS2, 5000, pairs.SetItem(row, foreign)));
        blob.StoreOn(Network);
        SliverPairIndex pair = new(row);
        Network.Nodes[HolderOf(blob, row)].Add(blob.Id, pair, Axis.Primary, second.Sliver(pair, Axis.Primary));
        return blob;
    }

    [Theory]
    [InlineData(56, 55)] // The garbage is within the last row.
    [InlineData(56, 15)] // The garbage covers part of a row, and whole rows.
    [InlineData(56, 14)] // The garbage covers only whole rows.
    [InlineData(56, 0)]
    public async Task Non_zero_padding_is_detected_when_the_read_is_opened(int length, int end)
    {
        EncodedBlob blob = WithGarbageBehind(length, end);
        await Assert.ThrowsAsync<InconsistentBlobException>(
            () => Reader.OpenAsync(blob.Id, Network.Committee, null, ConsistencyCheck.Default, Test));
        await Assert.ThrowsAsync<InconsistentBlobException>(
            () => Reader.OpenAsync(blob.Id, Network.Committee, null, ConsistencyCheck.Strict, Test));
        Assert.Equal(blob.Bytes.AsMemory(0, end).ToArray(), await ReadAsync(blob, check: ConsistencyCheck.Skip));
    }

    [Fact]
    public void Padding_rows_are_distinguished_from_data_rows_for_any_shard_count()
    {
        foreach (int shards in Enumerable.Range(7, 30).Append(301))
        {
            EncodedBlob blob = EncodedBlob.Encode(new(shards), [1, .. new byte[shards % 2 * 20_000]]);
            PaddingCheck.RequireZeroRows(blob.Metadata, firstRow: 1);
            Assert.Throws<InconsistentBlobException>(() => PaddingCheck.RequireZeroRows(blob.Metadata, firstRow: 0));
        }
    }

    [Fact]
    public async Task Non_zero_padding_is_detected_during_a_rebuild()
    {
        EncodedBlob blob = WithGarbageBehind(56, 55);
        Network.Break(NodeFault.Refuse, HolderOf(blob, 0));
        await Assert.ThrowsAsync<InconsistentBlobException>(() => ReadAsync(blob));
    }

    [Fact]
    public async Task Inconsistent_blob_fails_strict_reads_and_reads_that_need_decoding()
    {
        EncodedBlob blob = WithForeignRow(1);
        byte[] direct = await ReadAsync(blob);
        Assert.NotEqual(blob.Bytes, direct);
        await Assert.ThrowsAsync<InconsistentBlobException>(() => ReadAsync(blob, check: ConsistencyCheck.Strict));
        Network.Break(NodeFault.Refuse, HolderOf(blob, 1));
        await Assert.ThrowsAsync<InconsistentBlobException>(() => ReadAsync(blob));
        await Assert.ThrowsAsync<InconsistentBlobException>(() => ReadAsync(blob, new ByteRange(10, 3000)));
    }
}
