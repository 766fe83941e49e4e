using System.Text;
using System.Text.Json;
using Walrus.S3.Protocol;

namespace Walrus.Network.Tests.S3.Protocol;

/// <summary>Tests the request log on a disk that fills up.</summary>
public sealed class RequestLogFileTests : IDisposable
{
    private const int LineBytes = 100;

    private readonly TemporaryFolder _root = new();
    private long _diskBytes = long.MaxValue;
    private bool _canShorten = true;

    private string Log => _root.Of("requests.log");

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(250)]
    [InlineData(300)]
    [InlineData(70_050)]
    public void A_full_disk_tears_no_line_and_loses_none(int diskBytes)
    {
        RequestLogFile file = Create();
        Add(file, 0, 1000);
        _diskBytes = diskBytes;

        Assert.Throws<IOException>(() => file.Append());
        Assert.Throws<IOException>(() => file.Append());
        Assert.Equal(Numbers(0, diskBytes / LineBytes), ReadLines());
        Assert.Equal(1000 - (diskBytes / LineBytes), file.CountUnwritten());

        _diskBytes = long.MaxValue;
        Assert.Equal(0, file.Append());
        Assert.Equal(Numbers(0, 1000), ReadLines());
    }

    [Fact]
    public void A_line_that_a_full_disk_could_not_take_back_is_replaced_later()
    {
        RequestLogFile file = Create();
        Add(file, 0, 5);
        (_diskBytes, _canShorten) = (250, false);
        Assert.Throws<IOException>(() => file.Append());

        (_diskBytes, _canShorten) = (long.MaxValue, true);
        Assert.Equal(0, file.Append());
        Assert.Equal(Numbers(0, 5), ReadLines());
    }

    [Fact]
    public void The_file_counts_the_lines_that_did_not_fit_in_memory_in_their_place()
    {
        RequestLogFile file = Create(maxWaitingLines: 3);
        _diskBytes = 0;
        Add(file, 0, 10);
        Assert.Equal(10, file.CountUnwritten());
        Assert.Throws<IOException>(() => file.Append());
        Add(file, 10, 5);
        Assert.Equal(15, file.CountUnwritten());

        _diskBytes = long.MaxValue;
        Assert.Equal(9, file.Append());
        Add(file, 15, 1);
        Assert.Equal(0, file.Append());
        Assert.Equal(["0", "1", "2", "7 missing", "10", "11", "12", "2 missing", "15"], ReadLines());
    }

    [Theory]
    [InlineData(0, '{', 20)]
    [InlineData(2, '{', 200_000)]
    [InlineData(2, '\0', 4096)]
    public void A_line_that_an_earlier_run_has_torn_is_removed_and_counted(int wholeLines, char first, int length)
    {
        File.WriteAllText(Log, string.Concat(Enumerable.Range(0, wholeLines).Select(Format)) + new string(first, length));
        RequestLogFile file = Create();
        Add(file, 7, 1);

        Assert.Equal(1, file.Append());
        Assert.Equal([.. Numbers(0, wholeLines), "1 missing", "7"], ReadLines());
    }

    [Theory]
    [InlineData("notes")]
    [InlineData("notes\n")]
    public void Text_that_is_not_a_line_of_the_log_is_kept(string text)
    {
        File.WriteAllText(Log, text);
        RequestLogFile file = Create();
        Add(file, 0, 1);

        Assert.Equal(0, file.Append());
        Assert.Equal($"notes\n{Format(0)}", File.ReadAllText(Log));
    }

    private static string Format(int number) => $$"""{"id":"{{number}}"}""".PadRight(LineBytes - 1) + "\n";

    private static string[] Numbers(int first, int count) => [.. Enumerable.Range(first, count).Select(static number => $"{number}")];

    private static void Add(RequestLogFile file, int first, int count)
    {
        foreach (int number in Enumerable.Range(first, count))
            file.Add(Encoding.UTF8.GetBytes(Format(number)));
    }

    private RequestLogFile Create(int maxWaitingLines = 10_000) => new(Log, TimeProvider.System)
    {
        MaxWaitingBytes = maxWaitingLines * LineBytes,
        Open = (path, options) => new FileOnSmallDisk(path, options, _diskBytes, _canShorten),
    };

    private string[] ReadLines() =>
    [
        .. from text in File.ReadLines(Log)
           let line = JsonElement.Parse(text)
           select line.TryGetProperty("missing", out JsonElement missing) ? $"{missing} missing" : $"{line.GetProperty("id")}",
    ];

    /// <summary>Writes as many bytes as fit before it fails, as Linux does.</summary>
    private sealed class FileOnSmallDisk(string path, FileStreamOptions options, long diskBytes, bool canShorten)
        : FileStream(path, options)
    {
        public override void Write(byte[] buffer, int offset, int count)
        {
            int fitting = (int)Math.Min(count, diskBytes - Length);
            base.Write(buffer, offset, fitting);
            if (fitting < count)
                throw new IOException("No space left on device");
        }

        public override void SetLength(long value) => base.SetLength(canShorten ? value : throw new IOException("No space left on device"));
    }
}
