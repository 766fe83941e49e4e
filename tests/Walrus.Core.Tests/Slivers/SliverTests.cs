using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Slivers;
using Walrus.Support.Blobs;

namespace Walrus.Core.Tests.Slivers;

public sealed class SliverTests
{
    private static readonly Sliver Sample = new(Axis.Secondary, new SliverIndex(3), 2, new byte[] { 0xc1, 0x42, 0, 0 });
    private static readonly byte[] Form = Convert.FromHexString("04c142000002000300");

    [Fact]
    public void Tagged_and_untagged_encodings_match_the_specification()
    {
        Assert.Equal(Form, Sample.ToBytes());
        Assert.Equal(Form.Length, Sliver.BcsLength(4));
        BcsWriter writer = new();
        Sample.WriteTagged(writer);
        Assert.Equal([1, .. Form], writer.ToArray());
        BcsReader reader = new(writer.ToArray());
        Sliver read = Sliver.ReadTagged(ref reader);
        Assert.Equal((Axis.Secondary, Sample.Index, 2), (read.Axis, read.Index, read.SymbolSize));
        Assert.Equal(Sample.Data.ToArray(), read.Data.ToArray());
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(127, 1)]
    [InlineData(128, 2)]
    [InlineData(16_383, 2)]
    [InlineData(16_384, 3)]
    [InlineData(43_711_178, 4)]
    public void BcsLength_includes_the_length_prefix_and_the_trailer(int data, int prefix) =>
        Assert.Equal(prefix + data + 4, Sliver.BcsLength(data));

    [Fact]
    public void FromBytes_does_not_copy_the_data()
    {
        byte[] bytes = [.. Form];
        Sliver sliver = Sliver.FromBytes(bytes, Axis.Secondary);
        bytes[1] = 9;
        Assert.Equal(9, sliver.Data.Span[0]);
    }

    [Fact]
    public void Truncated_input_and_trailing_bytes_are_rejected()
    {
        for (int length = 0; length < Form.Length; length++)
            Assert.Throws<BcsException>(() => { Sliver.FromBytes(Form.AsMemory(0, length), Axis.Primary); });
        Assert.Throws<BcsException>(() => { Sliver.FromBytes(new byte[] { 0, 2, 0, 0, 0, 0 }, Axis.Primary); });
        Assert.Throws<BcsException>(() => { ReadTagged([2, .. Form]); });
    }

    [Fact]
    public void A_zero_or_oversized_symbol_size_is_rejected()
    {
        Assert.Throws<BcsException>(() => { Sliver.FromBytes(new byte[] { 0, 0, 0, 0, 0 }, Axis.Primary); });
        Assert.Throws<ArgumentOutOfRangeException>(() => new Sliver(Axis.Primary, new SliverIndex(0), 0, default));
        Assert.Throws<ArgumentOutOfRangeException>(() => new Sliver(Axis.Primary, new SliverIndex(0), 65536, default));
    }

    [Fact]
    public void A_pair_requires_a_primary_and_a_secondary_sliver()
    {
        Sliver primary = new(Axis.Primary, new SliverIndex(0), 2, new byte[6]);
        SliverPair pair = new(primary, Sample);
        Assert.Same(primary, pair[Axis.Primary]);
        Assert.Same(Sample, pair[Axis.Secondary]);
        byte[] form = BcsFormat.ToBytes(pair);
        Assert.Equal(form, BcsFormat.ToBytes(BcsFormat.FromBytes<SliverPair>(form)));
        Assert.Throws<ArgumentException>(() => new SliverPair(Sample, primary));
    }

    private static Sliver ReadTagged(byte[] bytes)
    {
        BcsReader reader = new(bytes);
        return Sliver.ReadTagged(ref reader);
    }
}
