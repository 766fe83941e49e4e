using AngleSharp.Dom;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Forms;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.JSInterop;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Contents;
using Walrus.Dashboard.Explorer;
using Walrus.Dashboard.Pages;
using Walrus.Dashboard.Parts;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;

namespace Walrus.Network.Tests.Dashboard.Pages;

[Collection(nameof(DashboardCollection))]
public sealed class BlobPageTests(LiveNetwork live) : PageContext(live)
{
    [Fact]
    public async Task The_certificate_links_to_its_transaction()
    {
        IRenderedComponent<BlobPage> page = await ShowAsync<BlobPage>(
            parameters => parameters.Add(static page => page.Id, Live.Blob.BlobId.ToString()), until: "[aria-labelledby=proof] a.id");
        // The certificate needs only a quorum, so nodes that confirmed later are not included.
        Assert.Matches("Confirmed by *([789]|10) nodes in epoch 1", page.Find("[aria-labelledby=proof]").TextContent);
        Assert.StartsWith("ledger/transactions/", page.Find("[aria-labelledby=proof] a.id").GetAttribute("href"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_page_shows_the_owner_and_has_copy_buttons_for_the_ids()
    {
        Address owner = Live.Network.Holder.Address;
        StoredBlob blob = await Live.Network.Client.StoreAsync("whose am I?"u8.ToArray(), epochs: 3, owner: owner);
        IRenderedComponent<BlobPage> page =
            await ShowAsync<BlobPage>(parameters => parameters.Add(static page => page.Id, $"{blob.BlobId}"));
        Assert.Equal($"ledger/accounts/{owner}", page.Find(".owners a").GetAttribute("href"));
        Assert.Equal(
            [$"{blob.BlobId}", $"{owner}", $"{blob.Object}"],
            page.FindAll(":is(header, .owners) .copy").Select(static button => button.GetAttribute("data-copy")));
    }

    [Fact]
    public async Task History_events_link_to_their_blocks()
    {
        IRenderedComponent<BlobPage> page =
            await ShowAsync<BlobPage>(parameters => parameters.Add(static page => page.Id, Live.Blob.BlobId.ToString()));
        IElement[] story = [.. page.FindAll("[aria-labelledby=life] .events li")];
        Assert.Equal(2, story.Length);
        Assert.Contains("was registered until epoch 21.", story[0].TextContent, StringComparison.Ordinal);
        Assert.Contains("was certified until epoch 21.", story[1].TextContent, StringComparison.Ordinal);
        Assert.All(story, static item =>
            Assert.StartsWith("ledger/blocks/", item.QuerySelector(".source")!.GetAttribute("href"), StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_upload_form_uses_the_gateway_URL()
    {
        IRenderedComponent<Blobs> page = await ShowAsync<Blobs>();
        Assert.Equal("http://localhost:31415", page.FindComponent<BlobUpload>().Instance.Gateway);
    }

    [Fact]
    public async Task An_upload_whose_script_fails_says_so_and_can_be_repeated()
    {
        JSInterop.SetupModule(static call => call.Identifier == "import").SetupVoid("send", static _ => true)
            .SetException(new JSException("The token is not a valid header."));
        IRenderedComponent<BlobUpload> upload = (await ShowAsync<Blobs>()).FindComponent<BlobUpload>();
        upload.FindComponent<InputFile>().UploadFiles(InputFileContent.CreateFromText("hello", "hello.txt"));

        await upload.Find("form").SubmitAsync(EventArgs.Empty);

        Assert.Contains($"Upload failed. {ScriptFailure.Advice}", upload.Find("[role=status]").TextContent, StringComparison.Ordinal);
        Assert.False(upload.Find("button[type=submit]").HasAttribute("disabled"));
    }

    [Fact]
    public async Task Blobs_are_found_by_their_object_and_their_owner()
    {
        NavigationManager navigation = Services.GetRequiredService<NavigationManager>();
        IRenderedComponent<BlobSearch> search = await ShowAsync<BlobSearch>();
        foreach ((string text, string page) in new[]
        {
            ($"{Live.Blob.Object}", $"blobs/{Live.Blob.BlobId}"),
            ($" {Live.Blob.BlobId} ", $"blobs/{Live.Blob.BlobId}"),
            ($"{Live.Network.Holder.Address}", $"ledger/accounts/{Live.Network.Holder.Address}"),
        })
        {
            await search.Find("input").InputAsync(text);
            await search.Find("form").SubmitAsync(EventArgs.Empty);
            Assert.Equal(page, navigation.ToBaseRelativePath(navigation.Uri));
        }

        await search.Find("input").InputAsync("index.html");
        await search.Find("form").SubmitAsync(EventArgs.Empty);
        Assert.Equal("blobs?find=index.html", navigation.ToBaseRelativePath(navigation.Uri));
    }

    [Fact]
    public async Task The_list_shows_the_sizes_of_shared_blobs_and_finds_files_in_quilts()
    {
        StoredFiles files = Services.GetRequiredService<StoredFiles>();
        string mark = $"{Guid.NewGuid()}";
        using MultipartFormDataContent form = new() { { new ByteArrayContent("<h1>hello</h1>"u8.ToArray()), $"{mark}.html" } };
        await SendAsync("/v1/quilts?epochs=3", form);
        using ByteArrayContent shared = new(System.Text.Encoding.ASCII.GetBytes(mark))
        {
            Headers = { ContentType = new("text/plain"), ContentDisposition = new("inline") { FileNameStar = $"grüße {mark}.txt" } },
        };
        await SendAsync("/v1/blobs?epochs=3&share=true", shared);

        IReadOnlyList<StoredFile> found = await files.ListAsync(ulong.MaxValue, mark.ToUpperInvariant(), 20, CancellationToken.None);
        Assert.Equal(
            [new FileLabel($"grüße {mark}.txt", "text/plain"), new FileLabel(Name: null, FileLabel.Quilt)],
            found.Select(static file => file.Blob.Label));
        Assert.Equal((ulong)mark.Length, found[0].Blob.Size);
        Assert.NotNull(found[0].Stored);
        Assert.Equal([$"{mark}.html"], found[1].Files);
        Assert.True((await files.ListAsync(found[0].Position, "", 1, CancellationToken.None))[0].Position < found[0].Position);
        Assert.Empty(await files.ListAsync(found[1].Position, mark, 20, CancellationToken.None));
    }

    [Fact]
    public async Task S3_blobs_are_listed_only_on_request()
    {
        NetworkMoment moment = (await LookAsync()).Moment;
        BlobOwner owner = Live.Network.Ledger.Read(machine => BlobOwner.Of(machine, Live.Blob.BlobId, max: 1)).First[0];
        NetworkView view = new(moment with { AccountNames = moment.AccountNames.SetItem(owner.Account!.Value, "S3") });
        IRenderedComponent<Blobs> page = Render<Blobs>(parameters => parameters.AddCascadingValue(view));
        await page.WaitForAssertionAsync(() => Assert.DoesNotContain("Loading", page.Markup), TimeSpan.FromSeconds(30));
        Assert.DoesNotContain($"{Live.Blob.BlobId}", page.Markup);

        Services.GetRequiredService<NavigationManager>().NavigateTo(page.Find(".pages a:last-child").GetAttribute("href")!);
        await page.WaitForElementAsync($"a[href='blobs/{Live.Blob.BlobId}']", TimeSpan.FromSeconds(30));
    }

    [Fact]
    public async Task An_object_in_a_description_links_to_its_blob()
    {
        Phrase phrase = $"certifies {Live.Blob.Object!.Value}";
        IRenderedComponent<Say> sentence = await ShowAsync<Say>(say => say.Add(it => it.Phrase, phrase));
        Assert.Equal($"ledger/objects/{Live.Blob.Object}", sentence.Find("a").GetAttribute("href"));

        await ShowAsync<ObjectPage>(page => page.Add(it => it.Id, $"{Live.Blob.Object}"));
        Assert.EndsWith($"/blobs/{Live.Blob.BlobId}", Services.GetRequiredService<NavigationManager>().Uri);
        Assert.Contains("No account owns", (await ShowAsync<ObjectPage>(page => page.Add(it => it.Id, "0x77"))).Markup);
    }

    private async Task SendAsync(string path, HttpContent content)
    {
        using HttpResponseMessage answer = await Live.Network.Gateway.PutAsync(new Uri(path, UriKind.Relative), content);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task An_expired_blob_shows_when_it_expired()
    {
        IRenderedComponent<BlobPage> page = await ShowAsync<BlobPage>(
            parameters => parameters.Add(static page => page.Id, Live.Ended.BlobId.ToString()), until: ".empty h2");
        Assert.Matches("^Expired at *[0-9]+ [A-Z][a-z]+ [0-9:]+ UTC$", page.Find(".empty h2").TextContent.Trim());
    }
}
