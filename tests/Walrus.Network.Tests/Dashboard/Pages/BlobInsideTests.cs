using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Quilts;
using Walrus.Dashboard.Contents;
using Walrus.Dashboard.Parts;

namespace Walrus.Network.Tests.Dashboard.Pages;

[Collection(nameof(DashboardCollection))]
public sealed class BlobInsideTests(LiveNetwork live) : PageContext(live)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Text_is_shown_verbatim()
    {
        BlobId blob = (await Live.Network.Client.StoreAsync("<b>bold</b>"u8.ToArray(), epochs: 3)).BlobId;
        IRenderedComponent<BlobInside> part = await OpenAsync(blob);
        Assert.Equal("<b>bold</b>", (await part.WaitForElementAsync("pre", Limit)).TextContent);
    }

    [Fact]
    public async Task The_files_of_a_quilt_are_listed_and_can_be_read()
    {
        Quilt quilt = Quilt.Build(
            new RedStuffParameters(10),
            [
                new QuiltInput("a.txt", new MemoryBlobSource("one"u8.ToArray())),
                new QuiltInput("b.txt", new MemoryBlobSource("two"u8.ToArray())),
            ]);
        byte[] bytes = new byte[quilt.Length];
        quilt.Read(0, bytes);
        BlobId blob = (await Live.Network.Client.StoreAsync(bytes, epochs: 3)).BlobId;
        IRenderedComponent<BlobInside> part = await OpenAsync(blob);
        await part.WaitForElementAsync("table", Limit);
        Assert.Equal(["a.txt", "b.txt"], part.FindAll("tbody th").Select(static cell => cell.TextContent));
        Assert.Equal(
            "two"u8.ToArray(),
            await Services.GetRequiredService<BlobContents>().ReadFileAsync(blob, quilt.Index.Patches[1], CancellationToken.None));
    }

    private async Task<IRenderedComponent<BlobInside>> OpenAsync(BlobId blob)
    {
        IRenderedComponent<BlobInside> part = await ShowAsync<BlobInside>(parameters => parameters.Add(static part => part.Blob, blob));
        await part.Find("button").ClickAsync(new());
        return part;
    }
}
