using System.Collections.Concurrent;
using Microsoft.Playwright;

namespace Walrus.System.Tests.Browser;

/// <summary>
/// A browser window. It records the errors of its pages, such as script failures, missing files and security policy violations.
/// </summary>
public sealed class Window : IAsyncDisposable
{
    private const string Accessibility = "artifacts/axe/node_modules/axe-core/axe.min.js";

    // This applies the WCAG 2.1 level A and AA rules and best practices. Only serious and critical violations count.
    private const string Judge = """
        async () => (await axe.run(document, { resultTypes: ['violations'] })).violations
          .filter(found => ['serious', 'critical'].includes(found.impact))
          .map(found => `${found.id}: ${found.help}: ${found.nodes.slice(0, 3).map(node => node.html.slice(0, 160)).join(' | ')}`)
        """;

    private const string Measure = """
        () => {
          const found = new Set(), texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), pictures = new Map();
          const boxes = range => [...range.getClientRects()].filter(box => box.width > 0);
          // A line's box is as tall as its font likes, so boxes may overlap where letters do not.
          const pen = new OffscreenCanvas(1, 1).getContext('2d');
          const inkOf = (box, text) => {
            const { fontWeight, fontSize, fontFamily } = getComputedStyle(text.parentElement);
            pen.font = `${fontWeight} ${fontSize} ${fontFamily}`;
            const size = pen.measureText(text.data), scale = box.height / (size.fontBoundingBoxAscent + size.fontBoundingBoxDescent);
            const baseline = box.top + scale * size.fontBoundingBoxAscent;
            const top = baseline - scale * size.actualBoundingBoxAscent, bottom = baseline + scale * size.actualBoundingBoxDescent;
            return { left: box.left, right: box.right, top, bottom };
          };
          const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
          while (texts.nextNode()) {
            const text = texts.currentNode, element = text.parentElement;
            if (!text.data.trim() || !element.checkVisibility() || element.closest('.sr, .skip, legend, pre')) continue;
            const range = document.createRange();
            range.selectNodeContents(text);
            const words = boxes(range);
            for (let around = element; around !== document.body; around = around.parentElement) {
              if (!around.matches('.card, .strip li > *, svg') && getComputedStyle(around).overflowX === 'visible') continue;
              const edge = around.getBoundingClientRect();
              if (words.some(box => box.left < edge.left - 1 || box.right > edge.right + 1)) found.add(`cut: ${text.data.trim()}`);
            }
            const picture = element.closest('svg');
            if (picture) {
              const others = pictures.get(picture) ?? [], inks = words.map(box => inkOf(box, text));
              if (others.some(other => inks.some(ink => overlap(ink, other)))) found.add(`covered: ${text.data.trim()}`);
              pictures.set(picture, [...others, ...inks]);
            }
            if (element.closest('.id')) continue;
            for (const number of text.data.matchAll(/\d[\d.,]*\d/g)) {
              range.setStart(text, number.index);
              range.setEnd(text, number.index + number[0].length);
              if (new Set(boxes(range).map(box => Math.round(box.top))).size > 1) found.add(`broken: ${number[0]}`);
            }
          }
          return [...found];
        }
        """;

    private const string BrokenWords = """
        () => {
          const found = new Set(), texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), range = document.createRange();
          while (texts.nextNode()) {
            const text = texts.currentNode;
            if (text.parentElement.closest('.id, .sr, pre, code')) continue;
            for (const word of text.data.matchAll(/(?<!\S)[a-z]{2,14}(?![^\s.,])/gi)) {
              range.setStart(text, word.index);
              range.setEnd(text, word.index + word[0].length);
              const lines = [...range.getClientRects()].filter(box => box.width > 0).map(box => Math.round(box.top));
              if (new Set(lines).size > 1) found.add(`broken: ${word[0]}`);
            }
          }
          return [...found];
        }
        """;

    private const string Greens = """
        async picture => {
          const image = await createImageBitmap(await (await fetch(`data:image/png;base64,${picture}`)).blob());
          const canvas = new OffscreenCanvas(image.width, image.height).getContext('2d');
          canvas.drawImage(image, 0, 0);
          const { data } = canvas.getImageData(0, 0, image.width, image.height);
          let green = 0;
          for (let i = 0; i < data.length; i += 4) if (data[i + 1] > Math.max(data[i], data[i + 2]) + 16) green++;
          return green;
        }
        """;

    /// <summary>The selector of the indicator that a page is receiving live updates.</summary>
    public const string Live = ".live";

    private readonly IBrowserContext _context;
    private readonly ConcurrentQueue<string> _complaints = [];

    internal Window(IBrowserContext context, IPage page, bool forgivesNetwork)
    {
        (_context, Page) = (context, page);
        page.PageError += (_, error) => _complaints.Enqueue(error);
        page.Console += (_, message) =>
        {
            // Ignore errors about the page's own URL, because a "not found" page is expected to return 404.
            if (message.Type == "error" && !forgivesNetwork && !message.Location.StartsWith($"{page.Url}:", StringComparison.Ordinal))
                _complaints.Enqueue(message.Text);
        };
    }

    public IPage Page { get; }

    public IReadOnlyCollection<string> Complaints => _complaints;

    /// <summary>Navigates to a page and waits for its live connection.</summary>
    public async Task GoAsync(string path)
    {
        // Use a relative path, because the dashboard may be served under a base path.
        await Page.GotoAsync(path.TrimStart('/'));
        await Page.WaitForSelectorAsync(Live);
    }

    /// <summary>Opens another tab, which shares this one's storage. Disposing either closes both.</summary>
    public async Task<Window> OpenTabAsync() => new(_context, await _context.NewPageAsync(), forgivesNetwork: false);

    /// <summary>Waits until the page shows the given block or a later one.</summary>
    public Task WaitForBlockAsync(ulong height) => Page.WaitForFunctionAsync(
        "height => Number(document.querySelector('footer')?.textContent.match(/block ([\\d,]+)/)?.[1].replaceAll(',', '')) >= height",
        (long)height, new() { PollingInterval = 100 });

    /// <summary>Returns the page's accessibility violations.</summary>
    public async Task<string[]> FindBarriersAsync()
    {
        await Page.EvaluateAsync(await File.ReadAllTextAsync(Repository.Find(Accessibility)));
        return await Page.EvaluateAsync<string[]>(Judge);
    }

    /// <summary>Returns the time from navigation to the first contentful paint, in milliseconds.</summary>
    public Task<double> FirstPaintAsync() =>
        Page.EvaluateAsync<double>("() => performance.getEntriesByName('first-contentful-paint')[0].startTime");

    /// <summary>Returns the number of pixels by which the page overflows the window horizontally.</summary>
    public Task<int> OverflowAsync() =>
        Page.EvaluateAsync<int>("() => document.documentElement.scrollWidth - document.documentElement.clientWidth");

    /// <summary>
    /// Finds text that overflows its card or is clipped by an ancestor, numbers that wrap across lines, and diagram labels that overlap.
    /// </summary>
    public Task<string[]> FindCutsAsync() => Page.EvaluateAsync<string[]>(Measure);

    /// <summary>Finds ordinary words that are split across lines by a column that is too narrow.</summary>
    public Task<string[]> FindBrokenWordsAsync() => Page.EvaluateAsync<string[]>(BrokenWords);

    /// <summary>Checks the open page in both themes, at desktop and phone widths. Saves screenshots if WALRUS_SCREENSHOTS is set.</summary>
    public async Task<List<string>> InspectAsync(string name)
    {
        List<string> findings = [];
        foreach ((string theme, int width) in new[] { ("light", 390), ("dark", 390), ("dark", 1440), ("light", 1440) })
        {
            string place = $"{name}-{theme}{(width == 390 ? "-phone" : "")}";
            await Page.SetViewportSizeAsync(width, 900);
            await Page.EvaluateAsync("theme => document.documentElement.dataset.theme = theme", theme);
            string[] found = [.. await FindBarriersAsync(), .. await FindCutsAsync()];
            findings.AddRange(found.Select(finding => $"{place}: {finding}"));
            if (await OverflowAsync() is > 0 and int hidden)
                findings.Add($"{place}: {hidden} pixels too wide");
            if (Environment.GetEnvironmentVariable("WALRUS_SCREENSHOTS") is { } folder)
                await Page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"dashboard-{place}.png"), FullPage = true });
        }

        return findings;
    }

    /// <summary>Returns the number of green pixels in the window.</summary>
    public async Task<int> CountGreenAsync()
    {
        string picture = Convert.ToBase64String(await Page.ScreenshotAsync());
        // Decode the screenshot in a blank page, because this page's security policy would block it.
        IPage other = await _context.NewPageAsync();
        int green = await other.EvaluateAsync<int>(Greens, picture);
        await other.CloseAsync();
        return green;
    }

    /// <summary>Replaces a name on the page, to simulate a name that a user has chosen.</summary>
    public Task RenameAsync(string from, string to) => Page.EvaluateAsync(
        """
        ([from, to]) => {
          const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
          while (texts.nextNode()) texts.currentNode.data = texts.currentNode.data.replaceAll(from, to);
        }
        """,
        new[] { from, to });

    public async ValueTask DisposeAsync() => await _context.DisposeAsync();
}
