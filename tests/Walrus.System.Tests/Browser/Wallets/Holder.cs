using System.Collections.Concurrent;
using System.Text;
using Microsoft.Playwright;
using Walrus.Core.Identifiers;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser.Wallets;

/// <summary>A person who uses the wallet by keyboard alone. Everything that their browser sends is recorded.</summary>
internal sealed class Holder : IAsyncDisposable
{
    private const int MaxTabs = 150;

    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentQueue<byte[]> _sent = [];

    private Holder(Window window)
    {
        Window = window;
        Page.Context.Request += (_, request) =>
        {
            _sent.Enqueue(Encoding.UTF8.GetBytes($"{Uri.UnescapeDataString(request.Url)} {string.Join(' ', request.Headers.Values)}"));
            _sent.Enqueue(request.PostDataBuffer ?? []);
        };
        Page.WebSocket += (_, socket) =>
            socket.FrameSent += (_, frame) => _sent.Enqueue(frame.Binary ?? Encoding.UTF8.GetBytes(frame.Text!));
    }

    public Window Window { get; }

    public IPage Page => Window.Page;

    public ILocator Dialog => Page.GetByRole(AriaRole.Dialog);

    public ILocator Notice => Page.Locator(".wallet-notice");

    public ILocator Balance => Page.Locator(".figures > div").First;

    public ILocator Sent => Page.Locator(".wallet-history li");

    public string KeyFile => _folder.Of("wallet.key");

    public Address Address { get; private set; }

    public static async Task<Holder> ArriveAsync(Browser browser, HolderNetwork network, int width = 1440, bool forgivesNetwork = false)
    {
        Holder holder = new(await browser.OpenAsync(network.Dashboard, width: width, forgivesNetwork: forgivesNetwork));
        await holder.Window.GoAsync("/wallet");
        return holder;
    }

    /// <summary>Takes over a window without going to a page.</summary>
    public static Holder At(Window window) => new(window);

    public ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    public ILocator Stake(string node) => Page.Locator(".stake", new() { Has = Page.Locator("h3", new() { HasTextString = node }) });

    public bool HasSent(byte[] bytes) => _sent.Any(message => message.AsSpan().IndexOf(bytes) >= 0);

    public async Task SaveNewKeyAsync()
    {
        IDownload download = await Page.RunAndWaitForDownloadAsync(() => PressAsync(Button("Create a key")));
        await download.SaveAsAsync(KeyFile);
        using WalrusAccount account = WalrusAccount.FromFile(KeyFile);
        Address = account.Address;
    }

    public async Task ChooseKeyFileAsync(string path)
    {
        IFileChooser chooser = await Page.RunAndWaitForFileChooserAsync(() => PressAsync(Page.GetByLabel("Open a key file"), "Space"));
        await chooser.SetFilesAsync(path);
    }

    /// <summary>Creates a key, opens it, and takes 1,000 WAL from the faucet.</summary>
    public async Task OpenFundedWalletAsync()
    {
        await SaveNewKeyAsync();
        await ChooseKeyFileAsync(KeyFile);
        await GetWalAsync();
    }

    public async Task GetWalAsync()
    {
        await PressAsync(Button("Get 1,000 WAL for testing"));
        await Expect(Balance).ToContainTextAsync("1,000 WAL");
    }

    public async Task AskToStakeAsync(string amount, string node)
    {
        await TypeAsync(Page.GetByLabel("Amount (WAL)"), amount);
        ILocator list = Page.Locator("select[name=node]");
        await ReachAsync(list);
        int place = (await list.Locator("option").AllTextContentsAsync()).ToList().IndexOf(node);
        foreach (string key in Enumerable.Repeat("ArrowDown", place).Prepend("Home"))
            await Page.Keyboard.PressAsync(key);
        await PressAsync(Button("Stake"));
    }

    public async Task StakeAsync(string amount, string node)
    {
        await AskToStakeAsync(amount, node);
        await ConfirmAsync($"You have staked {amount} WAL with {node}.");
    }

    public async Task ConfirmAsync(string outcome)
    {
        await PressAsync(Button("Confirm"));
        await DismissAsync(outcome);
    }

    /// <summary>Waits for a sentence in the dialog, and closes it.</summary>
    public async Task DismissAsync(string outcome)
    {
        await Expect(Dialog.GetByRole(AriaRole.Status)).ToContainTextAsync(outcome);
        await Page.Keyboard.PressAsync("Escape");
        await Expect(Page.Locator("dialog")).ToHaveCountAsync(0);
    }

    /// <summary>Follows a link of the menu, which keeps the tab's memory.</summary>
    public async Task VisitAsync(string page)
    {
        if (await Button("Menu").IsVisibleAsync())
            await PressAsync(Button("Menu"));
        string group = page switch { "Wallet" => "Ledger", "Blobs" => "Data", _ => page };
        await PressAsync(Page.GetByRole(AriaRole.Navigation, new() { Name = "Pages", Exact = true }).GetByText(group));
        // A group's link opens its first page, and only the wallet is not the first of its group.
        if (page == "Wallet")
            await PressAsync(Page.GetByRole(AriaRole.Navigation, new() { Name = group, Exact = true }).GetByText(page));
        await Expect(Page.GetByRole(AriaRole.Heading, new() { Name = page, Level = 1 })).ToBeFocusedAsync();
    }

    public async Task TypeAsync(ILocator field, string text)
    {
        await PressAsync(field, "Control+A");
        await Page.Keyboard.TypeAsync(text);
    }

    public async Task PressAsync(ILocator control, string key = "Enter")
    {
        await ReachAsync(control);
        await Page.Keyboard.PressAsync(key);
    }

    public async ValueTask DisposeAsync()
    {
        await Window.DisposeAsync();
        _folder.Dispose();
    }

    private async Task ReachAsync(ILocator control)
    {
        const string FindKey = """
            control => control === document.activeElement ? ''
              : control.compareDocumentPosition(document.activeElement) & Node.DOCUMENT_POSITION_FOLLOWING ? 'Shift+Tab' : 'Tab'
            """;
        for (int tabs = 0; await control.EvaluateAsync<string>(FindKey) is { Length: > 0 } key; tabs++)
        {
            Assert.True(tabs < MaxTabs, $"The keyboard does not reach {control}.");
            await Page.Keyboard.PressAsync(key);
        }
    }
}
