using CsCheck;
using Walrus.Core.Compact;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Core.Tests.Compact;

public sealed class CompactGeometryTests
{
    [Theory]
    [InlineData(8 << 20, 1.6)]
    [InlineData(1_000_000, 1.8)]
    [InlineData(100_000, 4)]
    public void The_encoded_size_meets_its_target_with_301_shards(long size, double factor) =>
        Assert.InRange(new RedStuffParameters(301).EncodedLength(size, EncodingType.Compact), 1.49 * size, factor * size);

    [Theory]
    [InlineData(4, 2, 3)]
    [InlineData(6, 4, 5)]
    [InlineData(10, 4, 7)]
    [InlineData(301, 145, 245)]
    [InlineData(1000, 484, 817)]
    public void A_balanced_blob_is_read_from_half_of_the_shards_and_certified_by_f_more(int shards, int toRead, int toCertify)
    {
        RedStuffParameters code = new(shards);
        Assert.Equal((toRead, toCertify), (code.ShardsToRead(EncodingType.Balanced), code.ShardsToCertify(EncodingType.Balanced)));
    }

    [Fact]
    public void Balanced_blobs_lie_between_the_other_encodings_with_every_number_of_shards()
    {
        for (int shards = RedStuffParameters.MinShards; shards <= RedStuffParameters.MaxShards; shards++)
        {
            RedStuffParameters code = new(shards);
            Assert.InRange(code.ShardsToRead(EncodingType.Balanced), code.PrimarySymbols, code.SecondarySymbols);
            Assert.InRange(code.ShardsToCertify(EncodingType.Balanced), ShardWeights.MinCorrect(shards), shards);
            Assert.Equal(shards, code.ShardsToCertify(EncodingType.Compact));
            Assert.True(code.SliverLength(Axis.Primary, code.MaxBlobSize, EncodingType.Balanced) <= code.MaxSliverLength());
            foreach (long size in (long[])[0, code.MaxBlobSize / 7, code.MaxBlobSize])
                Assert.True(code.EncodedLength(size, EncodingType.Balanced) < code.EncodedLength(size), $"{size} bytes, {shards} shards");
        }
    }

    [Fact]
    public void The_geometry_is_minimal_and_never_larger_than_that_of_a_full_blob() =>
        Gen.Select(Gen.OneOf(Gen.Int[4, 20], Gen.Int[4, 1000]), Gen.Int[0, 1000]).ForAll(static (shards, permille) =>
        {
            RedStuffParameters parameters = new(shards);
            long size = (long)Math.Pow(parameters.MaxBlobSize, permille / 1000.0);
            CompactGeometry geometry = new(parameters, size, permille % 2 == 0 ? EncodingType.Compact : EncodingType.Balanced);

            Assert.InRange(geometry.SymbolSize, 2, CompactGeometry.MaxSymbolSize);
            Assert.InRange((long)geometry.Rows * geometry.RowLength - size, 0, 2L * geometry.Rows * geometry.SourceColumns - 1);
            Assert.True((geometry.Rows - 1L) * geometry.SourceColumns * CompactGeometry.MaxSymbolSize < size);
            Assert.True(geometry.EncodedLength < parameters.EncodedLength(size));
            Assert.True(geometry.ColumnLength <= parameters.MaxSliverLength());

            // This is the most that nodes accept as metadata.
            Assert.True(geometry.MetadataLength < 2 << 20);
        }, iter: 5000);

    [Fact]
    public void A_blob_that_is_too_large_for_RS2_is_rejected()
    {
        RedStuffParameters parameters = new(10);
        Assert.Throws<BlobTooLargeException>(() => new CompactGeometry(parameters, parameters.MaxBlobSize + 1, EncodingType.Compact));
    }

    [Theory]
    [InlineData(0, 7000, 0, 1)]
    [InlineData(6999, 2, 0, 2)]
    [InlineData(7000, 14_000, 1, 2)]
    [InlineData(7001, 0, 1, 0)]
    public void A_range_covers_only_the_rows_that_it_touches(long offset, long length, int first, int count) =>
        Assert.Equal((first, count), new CompactGeometry(new(10), 21_000, EncodingType.Compact).RowsCovering(offset, length));
}
