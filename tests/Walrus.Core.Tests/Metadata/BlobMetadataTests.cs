using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Support.Blobs;

namespace Walrus.Core.Tests.Metadata;

public sealed class BlobMetadataTests
{
    private static readonly EncodedBlob Blob = new(7, [1, 2, 3]);
    private static readonly byte[] Form = BcsFormat.ToBytes(Blob.Metadata.Metadata);

    [Fact]
    public void Truncated_input_and_trailing_bytes_are_rejected()
    {
        for (int length = 0; length < Form.Length; length++)
            Assert.Throws<BcsException>(() => { BcsFormat.FromBytes<BlobMetadata>(Form.AsSpan(0, length)); });
        Assert.Throws<BcsException>(() => { BcsFormat.FromBytes<BlobMetadata>([.. Form, 0]); });
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    [InlineData(1, 2)]
    [InlineData(11, 0)]
    [InlineData(11, 2)]
    [InlineData(10, 0)]
    public void An_invalid_version_encoding_type_or_Merkle_node_is_rejected(int position, byte value)
    {
        byte[] form = [.. Form];
        form[position] = value;
        Assert.Throws<BcsException>(() => { BcsFormat.FromBytes<BlobMetadata>(form); });
    }

    [Fact]
    public void An_oversized_pair_count_is_rejected_without_a_large_allocation()
    {
        byte[] form = [.. Form[..10], 0xff, 0xff, 0xff, 0xff, 0x07];
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Throws<BcsException>(() => { BcsFormat.FromBytes<BlobMetadata>(form); });
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100_000);
    }

    [Fact]
    public void Metadata_that_does_not_match_the_blob_id_is_rejected()
    {
        BlobId other = new(new Bytes32(new byte[32]));
        Assert.Equal(MetadataFault.BlobIdMismatch, Refused(other, Blob.Metadata.Metadata, Blob.Parameters));
        ImmutableArray<SliverPairMetadata> swapped = Blob.Metadata.Metadata.Pairs.Reverse().ToImmutableArray();
        Assert.Equal(
            MetadataFault.BlobIdMismatch, Refused(Blob.Metadata.BlobId, new BlobMetadata(EncodingType.RS2, 3, swapped), Blob.Parameters));
        Assert.Equal(
            MetadataFault.BlobIdMismatch,
            Refused(Blob.Metadata.BlobId, new BlobMetadata(EncodingType.RS2, 4, Blob.Metadata.Metadata.Pairs), Blob.Parameters));
    }

    [Fact]
    public void Metadata_that_does_not_match_the_shard_count_is_rejected()
    {
        Assert.Equal(MetadataFault.WrongPairCount, Refused(Blob.Metadata.BlobId, Blob.Metadata.Metadata, new RedStuffParameters(8)));
        BlobMetadata huge = new(EncodingType.RS2, (ulong)Blob.Parameters.MaxBlobSize + 1, Blob.Metadata.Metadata.Pairs);
        Assert.Equal(MetadataFault.BlobTooLarge, Refused(huge.ComputeBlobId(), huge, Blob.Parameters));
        huge = new BlobMetadata(EncodingType.RS2, ulong.MaxValue, huge.Pairs);
        Assert.Equal(MetadataFault.BlobTooLarge, Refused(huge.ComputeBlobId(), huge, Blob.Parameters));
    }

    [Fact]
    public void Metadata_requires_at_least_one_pair_and_a_supported_encoding()
    {
        Assert.Throws<ArgumentException>(() => new BlobMetadata(EncodingType.RS2, 0, []));
        Assert.Throws<ArgumentException>(() => new BlobMetadata(EncodingType.RS2, 0, default));
        Assert.Throws<ArgumentOutOfRangeException>(() => new BlobMetadata(0, 0, Blob.Metadata.Metadata.Pairs));
    }

    [Fact]
    public void The_blob_id_is_derived_from_the_encoding_type_size_and_root() =>
        Assert.Equal(Blob.Metadata.BlobId, BlobIdDerivation.Derive(EncodingType.RS2, 3, Blob.Metadata.Metadata.ComputeRoot()));

    [Fact]
    public void RootOf_throws_for_an_out_of_range_sliver_index() =>
        Assert.Throws<ArgumentOutOfRangeException>(() => { Blob.Metadata.RootOf(new SliverIndex(7), Axis.Primary); });

    [Fact]
    public void Metadata_with_an_id_round_trips()
    {
        BlobMetadataWithId read = BcsFormat.FromBytes<BlobMetadataWithId>(BcsFormat.ToBytes(Blob.Metadata.WithId()));
        Assert.Equal(Blob.Metadata.BlobId, read.BlobId);
        Assert.Equal(Form, BcsFormat.ToBytes(read.Metadata));
    }

    private static MetadataFault Refused(BlobId id, BlobMetadata metadata, RedStuffParameters parameters) =>
        Assert.Throws<InvalidMetadataException>(() => { VerifiedBlobMetadata.Verify(id, metadata, parameters); }).Fault;
}
