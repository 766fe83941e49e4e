using CsCheck;
using Walrus.Core.Bcs;
using Walrus.Core.Compact;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Recovery;
using Walrus.Core.Slivers;
using Walrus.Support.Blobs;

namespace Walrus.Core.Tests.Compact;

public sealed class CompactCodecTests
{
    private const EncodingType Type = EncodingType.Compact;

    private static readonly EncodingOptions Threads = new() { MaxDegreeOfParallelism = 3 };

    [Fact, Scenario]
    public void Any_k_columns_decode_the_blob_and_fewer_do_not() => ForAllBlobs(static (blob, random) =>
    {
        Sliver[] columns = blob.Choose(random);
        BlobDecoder decoder = new(blob.Metadata);
        Assert.Equal(blob.Bytes, decoder.Decode(columns, ConsistencyCheck.Strict, Threads));
        Assert.Equal(blob.Bytes, decoder.Decode(blob.Columns, ConsistencyCheck.Default));

        columns[0] = columns[1];
        Assert.Throws<NotEnoughSliversException>(() => decoder.Decode(columns, ConsistencyCheck.Default));
        Assert.Throws<NotEnoughSliversException>(() => IsConsistent(blob.Metadata, columns));
    });

    [Fact, Scenario]
    public void A_range_of_rows_is_decoded_and_one_wrong_bit_is_detected() => ForAllBlobs(static (blob, random) =>
    {
        int first = random.Next(blob.Geometry.Rows), count = 1 + random.Next(blob.Geometry.Rows - first), size = blob.Geometry.SymbolSize;
        Sliver[] pieces = Array.ConvertAll(
            blob.Choose(random), column => new Sliver(column.Axis, column.Index, size, column.Data.Slice(first * size, count * size)));
        byte[] rows = new byte[count * blob.Geometry.RowLength];
        byte[] padded = [.. blob.Bytes, .. new byte[blob.Geometry.RowLength]];

        Assert.True(CompactRows.TryDecode(blob.Metadata, first, pieces, rows, Threads));
        Assert.Equal(padded.AsSpan(first * blob.Geometry.RowLength, rows.Length).ToArray(), rows);

        pieces[0] = CompactBlob.Damage(pieces[0], random);
        Assert.False(CompactRows.TryDecode(blob.Metadata, first, pieces, rows));
        Assert.False(CompactRows.Matches(blob.Metadata, first, rows));
    });

    [Fact]
    public void The_verifier_rejects_exactly_the_damaged_columns() => ForAllBlobs(static (blob, random) =>
    {
        Sliver[] columns = Array.ConvertAll(blob.Columns, column => random.Next(4) == 0 ? CompactBlob.Damage(column, random) : column);
        Assert.Equal(
            columns.Zip(blob.Columns, static (sent, right) => sent == right ? SliverFault.None : SliverFault.RootMismatch),
            SliverVerifier.Check(columns, blob.Metadata, Threads));
    });

    [Fact]
    public void Selected_columns_are_the_same_when_encoded_alone_or_rebuilt() => ForAllBlobs(static (blob, random) =>
    {
        SliverPairIndex[] pairs = [.. blob.Choose(random).Take(3).Select(static column => new SliverPairIndex(column.Index.Value))];
        MemorySliverSink sink = new(blob.Metadata.Parameters, blob.Bytes.Length, blob.Geometry.Type, pairs);
        MemorySliverSink rebuilt = new(blob.Metadata.Parameters, blob.Bytes.Length, blob.Geometry.Type, pairs);

        CompactBlob.EncoderFor(blob.Columns.Length, blob.Geometry.Type)
            .EncodeSlivers(new MemoryBlobSource(blob.Bytes), pairs, sink, Threads);
        Assert.True(CompactRepair.TryRebuild(blob.Metadata, blob.Choose(random), pairs, rebuilt, Threads));

        foreach (SliverPairIndex pair in pairs)
        {
            Sliver column = rebuilt[pair, Axis.Primary];
            Assert.Equal(blob.Columns[pair.Value].ToBytes(), column.ToBytes());
            Assert.Equal(column.Data.Span, sink[pair, Axis.Primary].Data.Span);
        }
    });

    [Fact, Scenario]
    public void Any_k_columns_reveal_an_inconsistent_blob_and_never_give_other_bytes() => ForAllBlobs(static (honest, random) =>
    {
        CompactBlob blob = honest.WithWrongColumn(random);
        Sliver[] columns = blob.Choose(random);
        BlobDecoder decoder = new(blob.Metadata);

        Assert.All(SliverVerifier.Check(columns, blob.Metadata), static fault => Assert.Equal(SliverFault.None, fault));
        Assert.False(IsConsistent(blob.Metadata, columns));
        Assert.Throws<InconsistentBlobException>(() => decoder.Decode(columns, ConsistencyCheck.Strict));
        if (columns.Except(honest.Columns).Any())
            Assert.Throws<InconsistentBlobException>(() => decoder.Decode(columns, ConsistencyCheck.Skip));
        else
            Assert.Equal(honest.Bytes, decoder.Decode(columns, ConsistencyCheck.Skip));
    });

    [Fact]
    public void A_wrong_row_hash_or_padding_makes_a_blob_inconsistent()
    {
        CompactBlob blob = CompactBlob.Of(10, 21_000);
        BlobMetadata honest = blob.Metadata.Metadata;
        CompactBlob wrongRow = blob.With(new(Type, 21_000, honest.ColumnRoots, honest.RowHashes.SetItem(1, default)));
        CompactBlob wrongPadding = blob.With(new(Type, 20_990, honest.ColumnRoots, honest.RowHashes));

        Assert.True(IsConsistent(blob.Metadata, blob.Columns));
        Assert.False(IsConsistent(wrongRow.Metadata, blob.Columns));
        Assert.False(IsConsistent(wrongPadding.Metadata, blob.Columns));
    }

    [Fact]
    public void Metadata_round_trips_and_any_change_is_rejected() => ForAllBlobs(static (blob, random) =>
    {
        byte[] bytes = BcsFormat.ToBytes(blob.Metadata.Metadata);
        Assert.Equal(blob.Geometry.MetadataLength, bytes.Length);
        Assert.Equal(blob.Geometry, Verify(bytes).Geometry);
        Assert.Throws<BcsException>(() => Verify(bytes[..random.Next(bytes.Length)]));

        bytes[random.Next(random.Next(2) == 0 ? 12 : bytes.Length)] ^= (byte)random.Next(1, 256);
        Assert.ThrowsAny<ProtocolException>(() => Verify(bytes));

        VerifiedBlobMetadata Verify(byte[] sent) =>
            VerifiedBlobMetadata.Verify(blob.Metadata.BlobId, BcsFormat.FromBytes<BlobMetadata>(sent), blob.Metadata.Parameters);
    });

    [Fact]
    public void Metadata_of_the_wrong_shape_is_rejected_even_under_its_own_id()
    {
        CompactBlob blob = CompactBlob.Of(10, 21_000);
        BlobMetadata honest = blob.Metadata.Metadata;

        Assert.Equal(MetadataFault.WrongRowCount, FaultOf(new(Type, 21_000, honest.ColumnRoots, honest.RowHashes[1..])));
        Assert.Equal(MetadataFault.WrongPairCount, FaultOf(new(Type, 21_000, honest.ColumnRoots[1..], honest.RowHashes)));
        Assert.Equal(MetadataFault.BlobTooLarge, FaultOf(new(Type, ulong.MaxValue, honest.ColumnRoots, honest.RowHashes)));

        MetadataFault FaultOf(BlobMetadata metadata) => Assert.Throws<InvalidMetadataException>(() => blob.With(metadata)).Fault;
    }

    [Fact]
    public void Secondary_slivers_and_RS2_inconsistency_proofs_are_rejected()
    {
        CompactBlob blob = CompactBlob.Of(10, 70_000);
        int size = blob.Geometry.SymbolSize;
        Sliver[] secondary = [new(Axis.Secondary, default, size, default), new(Axis.Secondary, default, size, blob.Columns[0].Data)];
        Assert.Equal([SliverFault.WrongLength, SliverFault.WrongLength], SliverVerifier.Check(secondary, blob.Metadata));

        // These symbols have valid paths to the roots of their columns.
        InconsistencyProof proof = new(Axis.Secondary, default, [.. blob.Columns.Take(4).Select(
            column => new RecoverySymbol(new DecodingSymbol(column.Index, column.Data[..size]), CompactColumns.TreeOf(column).Proof(0)))]);
        Assert.Contains("is compact", Assert.Throws<InvalidInconsistencyProofException>(() => proof.Verify(blob.Metadata)).Message);
    }

    [Fact, Scenario]
    public void A_balanced_blob_is_decoded_from_its_last_columns_with_every_number_of_shards()
    {
        for (int shards = RedStuffParameters.MinShards; shards <= RedStuffParameters.MaxShards; shards++)
        {
            CompactBlob blob = CompactBlob.Of(shards, 5000, EncodingType.Balanced);
            Sliver[] last = blob.Columns[^blob.Geometry.SourceColumns..];
            Assert.Equal(blob.Bytes, new BlobDecoder(blob.Metadata).Decode(last, ConsistencyCheck.Strict));
        }
    }

    [Fact]
    public void A_blob_whose_columns_bypass_the_CPU_cache_round_trips()
    {
        CompactBlob blob = CompactBlob.Of(301, 14_000_001);
        Assert.All(SliverVerifier.Check(blob.Columns, blob.Metadata), static fault => Assert.Equal(SliverFault.None, fault));
        Assert.Equal(blob.Bytes, new BlobDecoder(blob.Metadata).Decode(blob.Columns[100..], ConsistencyCheck.Strict, Threads));
    }

    private static bool IsConsistent(VerifiedBlobMetadata metadata, Sliver[] columns) =>
        CompactRepair.TryRebuild(metadata, columns, wanted: [], sink: null);

    private static void ForAllBlobs(Action<CompactBlob, Random> assert) =>
        Gen.Select(Gen.OneOf(Gen.Int[4, 12], Gen.Int[4, 1000]), Gen.OneOf(Gen.Int[0, 3000], Gen.Int[0, 800_000]), Gen.Int).ForAll(
            (shards, size, seed) =>
            {
                EncodingType type = seed % 2 == 0 ? EncodingType.Compact : EncodingType.Balanced;
                assert(CompactBlob.Of(shards, (int)Math.Min(size, new RedStuffParameters(shards).MaxBlobSize), type), new Random(seed));
            },
            iter: 60);
}
