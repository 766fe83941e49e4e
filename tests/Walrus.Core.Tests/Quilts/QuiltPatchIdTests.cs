using CsCheck;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;

namespace Walrus.Core.Tests.Quilts;

public sealed class QuiltPatchIdTests
{
    private static readonly Gen<QuiltPatchId> Ids =
        Gen.Select(Gen.Byte.Array[32], Gen.UShort, Gen.UShort, (quilt, start, end) =>
            new QuiltPatchId(new BlobId(quilt), new QuiltColumns(new SliverIndex(start), new SliverIndex(end))));

    [Fact]
    public void An_id_round_trips_through_its_string_form() => Ids.ForAll(id =>
    {
        Assert.Equal(QuiltPatchId.TextLength, id.ToString().Length);
        Assert.Equal(id, QuiltPatchId.Parse(id.ToString()));
        Assert.Equal(QuiltPatchId.Length, id.ToBytes().Length);
    });

    [Fact]
    public void Only_canonical_strings_are_parsed() => Gen.Select(Ids, Gen.Int[0, 49], Gen.Char).ForAll((id, place, change) =>
    {
        string text = id.ToString();
        string changed = $"{text[..place]}{change}{text[(place + 1)..]}";
        if (QuiltPatchId.TryParse(changed, out QuiltPatchId other))
            Assert.Equal(changed, other.ToString());
    });

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("HrcgG82HtoANNNbOrpfsDTkG7TbRpdQNrQyh18TZVe0")]
    [InlineData("HrcgG82HtoANNNbOrpfsDTkG7TbRpdQNrQyh18TZVe0BAgADAB")]
    [InlineData("HrcgG82HtoANNNbOrpfsDTkG7TbRpdQNrQyh18TZVe0CAgADAA")]
    [InlineData("HrcgG82HtoANNNbOrpfsDTkG7TbRpdQNrQyh18TZVe0BAgADAA==")]
    [InlineData("HrcgG82HtoANNNbOrpfsDTkG7TbRpdQNrQyh18TZVe0BAgADA=")]
    [InlineData("HrcgG82HtoANNNbOrpfsDTkG7TbRpdQNrQyh18TZVe0BAg DAA")]
    public void Malformed_strings_are_rejected(string? text)
    {
        Assert.False(QuiltPatchId.TryParse(text, out _));
        if (text is not null)
            Assert.Throws<FormatException>(() => QuiltPatchId.Parse(text));
    }
}
