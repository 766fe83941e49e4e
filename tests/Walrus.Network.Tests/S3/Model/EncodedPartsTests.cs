using Walrus.Client.Reading;
using Walrus.S3.Model;

namespace Walrus.Network.Tests.S3.Model;

public sealed class EncodedPartsTests
{
    private const long PartBytes = 5L << 30;

    private static readonly Part[] Parts = [.. Enumerable.Range(1, Part.MaxNumber).Select(static number => new Part(
        number, new() { [ChecksumAlgorithm.Md5] = ChecksumAlgorithm.Md5.Hash([BitConverter.GetBytes(number)]) },
        [new Segment(2 * number, Offset: 7, PartBytes - 10), new Segment(2 * number + 1, Offset: 0, Length: 10)]))];

    [Fact]
    public void Encoded_parts_have_the_segments_ranges_and_checksums_of_the_originals()
    {
        Part[] originals = [.. Parts[..200], Parts[200] with { Segments = [] }];
        EncodedParts encoded = new(Part.Encode(originals));

        Assert.Equal(201, encoded.Count);
        Assert.Equal(originals.SelectMany(static part => part.Segments), encoded.Segments);
        Assert.Equal(originals.Select(static (part, index) => new ByteRange(index * PartBytes, part.Size)), encoded.Ranges);
        Assert.Equal(Parts[150].Checksums[ChecksumAlgorithm.Md5], encoded[150].Checksums[ChecksumAlgorithm.Md5]);
        Assert.Equal(encoded.Bytes, Part.Encode([.. encoded]));
    }

    [Fact]
    public void Finding_a_range_or_a_part_among_10000_allocates_less_than_a_byte_for_each()
    {
        StoredObject stored = StoredObject.Marker("key", default) with { Parts = new EncodedParts(Part.Encode(Parts)) };
        long last = (Part.MaxNumber - 1) * PartBytes;

        long before = GC.GetAllocatedBytesForCurrentThread();
        Segment[] slice = [.. stored.Slice(new ByteRange(last - 4, 9))];
        (Part? whole, Part? shorter) = (stored.FindPart(new ByteRange(last, PartBytes)), stored.FindPart(new ByteRange(last, 1)));
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.Equal([new Segment(19_999, Offset: 6, Length: 4), new Segment(20_000, Offset: 7, Length: 5)], slice);
        Assert.Equal(Part.MaxNumber, whole?.Number);
        Assert.Null(shorter);
        Assert.InRange(allocated, 0, Part.MaxNumber);
    }
}
