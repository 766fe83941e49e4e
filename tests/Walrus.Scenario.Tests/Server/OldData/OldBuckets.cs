namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>Fills all recorded buckets, and verifies their contents.</summary>
internal static class OldBuckets
{
    public static string[] ServerOptions() => ["--roles", "node,gateway,s3", "--dev", "true", "--s3-port", $"{FreePorts.Take()}"];

    public static async Task FillAsync(OldNetwork network, HttpClient gateway)
    {
        S3Probe root = new(network.Data);
        await OldObjects.FillAsync(network, root);
        await OldVersions.FillAsync(root);
        await OldLocks.FillAsync(root);
        await OldAccess.FillAsync(network, root);
        await OldSettings.FillAsync(root);

        // Maintenance packs the small files and saves a full snapshot of the catalog. The second snapshot has only the later changes.
        await AdvanceAsync(gateway, seconds: 1000);
        await OldObjects.ChangeAsync(root);
        await OldVersions.ChangeAsync(network, root);
        await OldLocks.ChangeAsync(network, root);
        await OldSettings.ChangeAsync(root);
        await root.CallAsync("POST /_walrus/snapshot");
    }

    /// <summary>Checks the data that this version recorded, before and after maintenance, and then changes some of it.</summary>
    public static async Task AssertAsync(OldNetwork network, HttpClient gateway, string version)
    {
        S3Probe root = new(network.Data);
        bool hasOnlyObjects = version is OldObjects.FirstVersion or "v3";
        await OldObjects.CompleteUploadAsync(root);
        await AssertUnchangedAsync();

        // Maintenance packs, compacts and cleans up the data of the earlier version.
        for (int hour = 0; hour < 2; hour++)
            await AdvanceAsync(gateway, seconds: 3600);
        await AssertUnchangedAsync();
        if (hasOnlyObjects)
            return;
        await OldVersions.AssertGoesOnAsync(root);
        await OldLocks.AssertGoesOnAsync(root);

        async Task AssertUnchangedAsync()
        {
            await OldObjects.AssertAsync(network, root, version);
            if (hasOnlyObjects)
                return;
            await OldVersions.AssertAsync(network, root);
            await OldLocks.AssertAsync(root);
            await OldAccess.AssertAsync(network, root);
            await OldSettings.AssertAsync(root);
        }
    }

    public static async Task AdvanceAsync(HttpClient gateway, int seconds) =>
        (await gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { seconds })).EnsureSuccessStatusCode().Dispose();
}
