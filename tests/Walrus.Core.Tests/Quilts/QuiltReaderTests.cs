using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Quilts;
using Walrus.Core.Slivers;

namespace Walrus.Core.Tests.Quilts;

public sealed class QuiltReaderTests
{
    private static readonly QuiltTags Tags = new([new("kind", new string('k', 60))]);
    private readonly EncodedQuilt _quilt = new(10, Quilt.Build(new(10), [Input("first", 100), Input("second", 3)]));

    [Fact]
    public void A_blob_that_does_not_fill_its_columns_is_rejected()
    {
        VerifiedBlobMetadata metadata = new BlobEncoder(new(10)).ComputeMetadata(new MemoryBlobSource(new byte[55]));
        Assert.Throws<InvalidQuiltException>(() => new QuiltReader(metadata));
    }

    [Fact]
    public void A_blob_without_a_quilt_header_is_rejected()
    {
        EncodedQuilt zeros = new(10, new MemoryBlobSource(new byte[56]));
        Assert.Throws<InvalidQuiltException>(() => zeros.Reader.CountIndexColumns(zeros.Column(0)));
        Assert.Throws<InvalidQuiltException>(() => zeros.Reader.ReadIndex([zeros.Column(0)]));
        Assert.Throws<InvalidQuiltException>(() => zeros.ReadPatch(Columns(1, 2)));
    }

    [Fact]
    public void A_blob_whose_columns_are_too_short_for_the_index_prefix_is_rejected()
    {
        EncodedQuilt tiny = new(4, new MemoryBlobSource((byte[])[1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]));
        Assert.Throws<InvalidQuiltException>(() => tiny.Reader.CountIndexColumns(tiny.Column(0)));
    }

    [Fact]
    public void Slivers_that_do_not_match_the_requested_columns_are_rejected()
    {
        QuiltPatch patch = _quilt.ReadIndex().Patches[0];
        Sliver[] slivers = _quilt.Columns(patch.Columns);
        Assert.True(slivers.Length > 1);
        Assert.Throws<ArgumentException>(() => _quilt.Reader.ReadPatch(patch.Columns, [.. slivers.Reverse()]));
        Assert.Throws<ArgumentException>(() => _quilt.Reader.ReadPatch(patch.Columns, slivers[1..]));
        Assert.Throws<ArgumentException>(() => _quilt.Reader.ReadIndex(slivers));
        Assert.Throws<ArgumentException>(() => _quilt.Reader.ReadIndex([]));
        Assert.Throws<ArgumentException>(() => _quilt.Reader.CountIndexColumns(slivers[0]));
        Sliver primary = new(Axis.Primary, default, slivers[0].SymbolSize, slivers[0].Data);
        Assert.Throws<ArgumentException>(() => _quilt.Reader.ReadIndex([primary]));
        Sliver shorter = new(Axis.Secondary, default, slivers[0].SymbolSize, slivers[0].Data[1..]);
        Assert.Throws<ArgumentException>(() => _quilt.Reader.ReadIndex([shorter]));
    }

    [Fact]
    public void Reading_the_index_requires_all_of_its_columns()
    {
        int columns = _quilt.Reader.CountIndexColumns(_quilt.Column(0));
        Assert.True(columns > 1);
        Assert.Throws<ArgumentException>(() => _quilt.Reader.ReadIndex(_quilt.Columns(Columns(0, columns - 1))));
        Assert.Equal(2, _quilt.Reader.ReadIndex(_quilt.Columns(Columns(0, columns + 1))).Patches.Length);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(3, 3)]
    [InlineData(4, 3)]
    [InlineData(6, 8)]
    [InlineData(65534, 65535)]
    public void Invalid_column_ranges_are_rejected(int start, int end) =>
        Assert.Throws<InvalidQuiltException>(() => _quilt.Reader.RequirePlace(Columns(start, end)));

    [Fact]
    public void ReadColumn_rejects_a_wrong_blob_length_or_an_out_of_range_column()
    {
        Assert.Throws<ArgumentException>(() => _quilt.Reader.ReadColumn(new MemoryBlobSource(new byte[10]), default));
        Assert.Throws<ArgumentOutOfRangeException>(
            () => _quilt.Reader.ReadColumn(new MemoryBlobSource(new byte[_quilt.Metadata.UnencodedLength]), new SliverIndex(7)));
    }

    [Theory]
    [InlineData("02040000000002000161")] // The version is unknown.
    [InlineData("01200000000002000161")] // The patch is longer than its columns.
    [InlineData("010000000000")] // The identifier is missing.
    [InlineData("01040000000202000161")] // The flags are unknown.
    [InlineData("01040000000005000161")] // The identifier extends past the end of the patch.
    [InlineData("01040000000002000261")] // The identifier is longer than its field.
    [InlineData("0105000000000300016100")] // The identifier field has trailing bytes.
    [InlineData("010400000000020001ff")] // The identifier is not valid UTF-8.
    [InlineData("01040000000102000161")] // The tags flag is set, but the tags are missing.
    [InlineData("010700000001020001610100ff")] // The tags field is malformed.
    public void A_damaged_patch_is_rejected(string hex) => Assert.Throws<InvalidQuiltException>(() => Read(hex));

    [Theory]
    [InlineData("01040000000002000161", 0)]
    [InlineData("01060000000002000161", 2)]
    [InlineData("01070000000102000161010000", 0)] // The tags field is present but empty.
    public void A_valid_patch_is_parsed(string hex, int size)
    {
        QuiltPatchData patch = Read(hex);
        Assert.Equal("a", patch.Identifier);
        Assert.Equal(QuiltTags.Empty, patch.Tags);
        Assert.Equal(new byte[size], patch.ToArray());
    }

    [Fact]
    public void A_patch_that_overflows_its_length_field_is_rejected()
    {
        // The identifier field takes four bytes.
        const long Most = uint.MaxValue - 4;
        Assert.Single(Quilt.Build(new(1000), [new QuiltInput("a", new UnreadSource(Most))]).Index.Patches);
        QuiltRefusedException refused = Assert.Throws<QuiltRefusedException>(
            () => Quilt.Build(new(1000), [new QuiltInput("a", new UnreadSource(Most + 1))]));
        Assert.Equal(QuiltRefusal.PatchTooLarge, refused.Reason);
    }

    // Reads a patch from a stream that is padded to fourteen bytes.
    private static QuiltPatchData Read(string hex) =>
        QuiltPatchFormat.Read(new MemoryBlobSource(Convert.FromHexString(hex.PadRight(2 * 14, '0'))));

    private static QuiltInput Input(string name, int size) => new(name, new MemoryBlobSource(new byte[size]), Tags);

    private static QuiltColumns Columns(int start, int end) => new(new SliverIndex(start), new SliverIndex(end));

    /// <summary>A fake file that reports a length but must never be read.</summary>
    private sealed class UnreadSource(long length) : IBlobSource
    {
        public long Length => length;

        public void Read(long offset, Span<byte> destination) => throw new InvalidOperationException("Nothing is read to place a patch.");
    }
}
