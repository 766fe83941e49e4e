using Walrus.Client.Reading;
using Walrus.Client.Tests.Network;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Slivers;

namespace Walrus.Client.Tests.Reading;

/// <summary>Tests the sliver digest cache with blobs of 34 rows and short symbols.</summary>
[Scenario]
public sealed class KnownSliversTests : ReadingNetwork
{
    private const int Length = 45_000;

    protected override int Shards => 100;

    [Fact]
    public async Task Slivers_are_cached_after_they_are_read_or_encoded()
    {
        EncodedBlob read = Stored(Length), encoded = Stored(Length, seed: 2);
        await ReadAsync(read, new ByteRange(0, 1));
        Assert.Equal(1, CountKnown(read));
        await ReadAsync(read);
        Assert.Equal((34, 0), (CountKnown(read), CountKnown(encoded)));

        BlobUploader uploader = new(Network.Clients, Memory, Network.Work, Network.Time) { Known = Reader.Known };
        using PreparedBlob prepared = await uploader.PrepareAsync(Network.Parameters, new MemoryBlobSource(encoded.Bytes), Test);
        Assert.Equal(34, CountKnown(encoded));
    }

    [Theory]
    [InlineData(true, Length)]
    [InlineData(true, 10)]
    [InlineData(false, Length)]
    [InlineData(false, 10)]
    public async Task Corrupt_sliver_is_detected_on_every_read(bool wasReadBefore, int count)
    {
        EncodedBlob blob = Stored(Length), other = Stored(Length, seed: 2);
        await ReadAsync(other);
        if (wasReadBefore)
            await ReadAsync(blob);
        Network.Nodes[HolderOf(blob, 0)].Add(blob.Id, default, Axis.Primary, other.Sliver(default, Axis.Primary));
        for (int i = 0; i < 2; i++)
        {
            Observed.Clear();
            Assert.Equal(blob.Bytes[..count], await ReadAsync(blob, new ByteRange(0, count)));
            Assert.Contains(Observed, static seen => seen.Kind == NodeObservationKind.Wrong);
        }
    }

    [Fact]
    public async Task Cached_digest_does_not_match_a_different_index_axis_or_symbol_size()
    {
        EncodedBlob blob = Stored(Length);
        await ReadAsync(blob);
        Sliver row = Row(blob, 3);
        Sliver[] others =
        [
            new(Axis.Primary, new SliverIndex(4), row.SymbolSize, row.Data),
            new(Axis.Primary, new SliverIndex(99), row.SymbolSize, row.Data),
            new(Axis.Secondary, row.Index, row.SymbolSize, row.Data), new(Axis.Primary, row.Index, 2, row.Data),
        ];
        Assert.DoesNotContain(others, sliver => Reader.Known.Contains(blob.Metadata, sliver));
    }

    [Fact]
    public void Oldest_blob_is_evicted_when_the_cache_is_full()
    {
        KnownSlivers known = new(capacity: 3000);
        EncodedBlob[] blobs = [Stored(Length, 1), Stored(Length, 2), Stored(Length, 3)];
        Array.ForEach(blobs, blob => known.AddVerified(blob.Metadata, Row(blob, 0)));
        Assert.Equal([false, true, true], blobs.Select(blob => known.Contains(blob.Metadata, Row(blob, 0))));
    }

    private static Sliver Row(EncodedBlob blob, int row) =>
        Sliver.FromBytes(blob.Sliver(new SliverPairIndex(row), Axis.Primary), Axis.Primary);

    private int CountKnown(EncodedBlob blob) =>
        Enumerable.Range(0, Shards).Count(row => Reader.Known.Contains(blob.Metadata, Row(blob, row)));
}
