using CsCheck;
using Walrus.Cli.Benchmarks;

namespace Walrus.Network.Tests.Cli.Benchmarks;

public sealed class GeneratedBlobSourceTests
{
    [Fact]
    public void Split_reads_return_the_same_bytes_as_a_single_read() =>
        Gen.Select(Gen.Long[0, 1L << 40], Gen.Int[0, 200_000], Gen.Double[0, 1]).ForAll(
            (offset, count, cut) =>
            {
                GeneratedBlobSource source = new(offset + count);
                byte[] whole = new byte[count], parts = new byte[count];
                int first = (int)(count * cut);
                source.Read(offset, whole);
                source.Read(offset, parts.AsSpan(0, first));
                source.Read(offset + first, parts.AsSpan(first));
                Assert.Equal(whole, parts);
            },
            iter: 50);

    [Fact]
    public void Reading_out_of_range_throws()
    {
        GeneratedBlobSource source = new(10);
        Assert.Throws<ArgumentOutOfRangeException>(() => source.Read(-1, new byte[1]));
        Assert.Throws<ArgumentOutOfRangeException>(() => source.Read(8, new byte[3]));
    }
}
