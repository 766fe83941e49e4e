using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Buffers;
using Walrus.Client.Quilts;
using Walrus.Client.Reading;
using Walrus.Client.Recovery;
using Walrus.Client.Tests.Network;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;

namespace Walrus.Client.Tests.Quilts;

/// <summary>Tests reading quilt files on a network of ten nodes with 31 shards.</summary>
[Scenario]
public sealed class QuiltFilesTests : IAsyncLifetime
{
    private static readonly byte[] Small = EncodedBlob.Pattern(3_000, 1);
    private static readonly byte[] Large = EncodedBlob.Pattern(1_500_000, 2);

    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private MemoryNetwork _network = null!;
    private MemoryBudget _memory = null!;
    private QuiltFiles _files = null!;
    private EncodedBlob _quilt = null!;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _network = await MemoryNetwork.StartAsync(nodes: 10, shards: 31);
        SliverRecoverer recoverer =
            new(_network.Clients, _network.Work, _network.Time, new RecoveryTally(_services.GetRequiredService<IMeterFactory>()));
        _memory = new MemoryBudget(4 << 20, _network.Time);
        _files =
            new QuiltFiles(_network.Clients, recoverer, _memory, _network.Work, _network.Time, new BlobReaderOptions { WindowBytes = 1 });
        Quilt quilt = Quilt.Build(_network.Parameters, [Input("small", Small), Input("large", Large), Input("none", [])]);
        byte[] bytes = new byte[quilt.Length];
        quilt.Read(0, bytes);
        _quilt = EncodedBlob.Encode(_network.Parameters, bytes);
        _quilt.StoreOn(_network);
    }

    [Fact]
    public async Task File_is_read_without_fetching_the_whole_quilt()
    {
        QuiltIndex index = await ListAsync();
        Assert.Equal(["large", "none", "small"], index.Patches.Select(static patch => patch.Identifier));
        using QuiltFileRead read = await OpenAsync(index, "small");
        Assert.Equal(Small, await CopyAsync(read));
        Assert.InRange(read.Served.Bytes.Values.Sum(), Small.Length, 2L * _quilt.Bytes.Length / _network.Parameters.SecondarySymbols);
    }

    [Theory]
    [InlineData("large")]
    [InlineData("none")]
    public async Task Large_and_empty_files_are_read_correctly(string name)
    {
        using QuiltFileRead read = await OpenAsync(await ListAsync(), name);
        Assert.Equal(name == "large" ? Large : [], await CopyAsync(read));
        Assert.Equal(read.Length, read.HandedOut);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(1_000_000, 10)]
    [InlineData(1_499_999, 1)]
    [InlineData(70_000, 500_000)]
    public async Task Range_read_fetches_only_the_columns_that_it_needs(int offset, int length)
    {
        QuiltIndex index = await ListAsync();
        using QuiltFileRead read = await _files.OpenPartAsync(_quilt.Metadata, _network.Committee, index.Find("large")!.Columns, Test);
        Assert.Equal(Large.Length, read.Length);
        await read.SelectAsync(new ByteRange(offset, length), Test);
        Assert.Equal(Large[offset..(offset + length)], await CopyAsync(read));
        long column = _quilt.Bytes.Length / _network.Parameters.SecondarySymbols;
        // The limit allows for the column with the name, the columns that the range fills, and two that it partly overlaps.
        Assert.InRange(read.Served.Bytes.Values.Sum(), length, column * (length / column + 3) + 100_000);
    }

    [Theory]
    [InlineData((int)NodeFault.Refuse)]
    [InlineData((int)NodeFault.Hang)]
    [InlineData((int)NodeFault.Lie)]
    public async Task Files_are_readable_with_three_faulty_nodes(int fault)
    {
        _network.Break((NodeFault)fault, 0, 4, 8);
        QuiltIndex index = await _network.PumpAsync(ListAsync());
        foreach ((string name, byte[] contents) in ((string, byte[])[])[("small", Small), ("large", Large)])
        {
            using QuiltFileRead read = await _network.PumpAsync(OpenAsync(index, name));
            Assert.Equal(contents, await _network.PumpAsync(CopyAsync(read)));
        }
    }

    [Fact]
    public async Task Reading_a_file_with_six_nodes_down_downloads_only_about_as_much_as_its_columns()
    {
        QuiltIndex index = await ListAsync();
        _network.Break(NodeFault.Refuse, 0, 1, 3, 4, 6, 8);
        using QuiltFileRead read = await OpenAsync(index, "large");
        Assert.Equal(Large, await CopyAsync(read));
        long columns = index.Find("large")!.Columns.Count, column = _quilt.Metadata.SliverLength(Axis.Secondary);
        Assert.InRange(read.Served.Bytes.Values.Sum(), columns * column, columns * (column + 10));
    }

    [Fact]
    public async Task Read_fails_without_leaking_memory_when_too_few_nodes_respond()
    {
        // The remaining node does not hold the first column.
        _network.Break(NodeFault.Refuse, Enumerable.Range(1, 9));
        await Assert.ThrowsAsync<BlobUnavailableException>(ListAsync);
    }

    [Fact]
    public async Task Reading_an_invalid_column_range_or_a_blob_that_is_not_a_quilt_fails()
    {
        await Assert.ThrowsAsync<InvalidQuiltException>(
            () => _files.OpenAsync(_quilt.Metadata, _network.Committee, new QuiltColumns(new(0), new(1)), Test));
        EncodedBlob other = EncodedBlob.Encode(_network.Parameters, EncodedBlob.Pattern(100, 3));
        await Assert.ThrowsAsync<InvalidQuiltException>(() => _files.ReadIndexAsync(other.Metadata, _network.Committee, Test));
    }

    public async ValueTask DisposeAsync()
    {
        Assert.Equal(_memory.TotalBytes, _memory.FreeBytes);
        await _network.DisposeAsync();
        await _services.DisposeAsync();
    }

    private static QuiltInput Input(string name, byte[] contents) => new(name, new MemoryBlobSource(contents));

    private async Task<QuiltIndex> ListAsync() => (await _files.ReadIndexAsync(_quilt.Metadata, _network.Committee, Test)).Index;

    private Task<QuiltFileRead> OpenAsync(QuiltIndex index, string name) =>
        _files.OpenAsync(_quilt.Metadata, _network.Committee, index.Find(name)!.Columns, Test);

    private static async Task<byte[]> CopyAsync(QuiltFileRead read)
    {
        using MemoryStream bytes = new();
        await read.CopyToAsync(bytes, Test);
        return bytes.ToArray();
    }
}
