using System.Text.Json;
using Walrus.Client.Json;
using Walrus.Client.S3;
using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Clients;

/// <summary>
/// Runs tools that back up a database continuously. They store hundreds of small objects one at a time, so each begins as a blob of its
/// own, and only merging brings the bucket's charge close to the cost of its encoding.
/// </summary>
[Suite(Suite.Compact)]
public sealed class DatabaseBackupTests : IAsyncLifetime
{
    private const long LeastBytes = 200_000_000;

    private readonly DefaultServer _server = new();
    private readonly Terminal _shell;
    private readonly ITestOutputHelper _output;

    public DatabaseBackupTests(ITestOutputHelper output) => (_output, _shell) = (output, new Terminal(_server, prefersCurrent: false));

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData("full", 6), InlineData("compact", 2)]
    [Needs(Tool.Litestream, Tool.Nginx, Tool.Shell)]
    public Task Litestream_restores_its_replica_and_the_charge_is_bounded_a_day_later(string encoding, int mostCharge) =>
        RunAsync("with_litestream.sh", encoding, mostCharge);

    [Theory, InlineData("full", 6), InlineData("compact", 2)]
    [Needs(Tool.PgBackRest, Tool.Postgres, Tool.Nginx, Tool.Shell)]
    public Task PgBackRest_restores_its_archive_and_the_charge_is_bounded_a_day_later(string encoding, int mostCharge) =>
        RunAsync("with_pgbackrest.sh", encoding, mostCharge);

    public ValueTask InitializeAsync() => _server.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        _shell.Dispose();
        await _server.DisposeAsync();
    }

    private async Task RunAsync(string script, string encoding, int mostCharge)
    {
        await _server.Management.CreateBucketAsync(_shell.Bucket, isPublic: false, Stop, encoding);
        await _shell.RunAsync($"source \"$here/{script}\"; back_up; verify_and_restore", Stop);
        await MeasureChargeAsync("At first");

        for (int hour = 0; hour < 24; hour++)
            await _server.AdvanceAsync(minutes: 60);

        Assert.InRange(await MeasureChargeAsync("A day later"), 1, mostCharge);
        await _shell.RunAsync($"source \"$here/{script}\"; verify_and_restore", Stop);
    }

    /// <summary>Returns the bucket's charge as a multiple of its objects' size. Blobs that await deletion count too.</summary>
    private async Task<double> MeasureChargeAsync(string time)
    {
        S3StatusBody status = await _server.Management.GetStatusAsync(Stop);
        S3BucketBody bucket = Assert.Single(status.Buckets);
        (S3SizeBody size, S3SpaceBody space) = (bucket.Size!, bucket.Space!);
        JsonElement network = JsonElement.Parse(await _server.Gateway.GetStringAsync("/v1/network/status", Stop));
        ulong onDisk = ApiJson.Read<NetworkStatusBody>(network).OnDisk!.Bytes;
        double charge = (double)(space.ChargedBytes + space.FreeingBytes) / size.Bytes;
        _output.WriteLine(
            $"{time}, {size.Objects} objects with {size.Bytes / 1_000_000} MB are in {bucket.Blobs} blobs, and are charged {charge:F2} "
            + $"times their size. The disks hold {onDisk / 1_000_000} MB, and S3 estimates {status.DiskBytes / 1_000_000} MB.");

        Assert.InRange(size.Bytes, LeastBytes, long.MaxValue);
        return charge;
    }
}
