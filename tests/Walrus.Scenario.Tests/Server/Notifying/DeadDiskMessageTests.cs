using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Serving;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Notifying;

/// <summary>Tests what the operator of <c>walrus serve</c> is told about a dead disk.</summary>
[LinuxOnly]
public sealed class DeadDiskMessageTests
{
    [Fact]
    public async Task A_dead_disk_sends_one_message_and_its_rebuild_one_more()
    {
        using WebhookTarget receiver = await WebhookTarget.StartAsync();
        await using ServedSite site = new(disks: 4) { Replace = NotifyChecks.Hurry };
        site.Options["notify-url"] = $"{receiver.Url}";
        await site.RestartAsync();
        await site.SendAsync(site.Sign("PUT", "http://localhost/photos"));
        Assert.Equal(200, (int)(await site.SendAsync(site.Sign("PUT", "http://localhost/photos/a", new string('a', 600_000)))).Status);
        SimulatedDisk dead = site.Disks.All.ElementAt(1);

        dead.Unplug();
        await receiver.WaitForAsync(1);
        await site.Server.Services.WaitUntilAllIsSentAsync();
        await site.RestartAsync();
        await site.Server.Services.WaitUntilAllIsSentAsync();

        MessageBody failure = Assert.Single(receiver.Messages());
        Assert.Equal(("disk-2 failed", Problems.DiskFailed.Remedy), (failure.Title, failure.Remedy));
        Assert.Equal($"http://127.0.0.1:{site.Options["dashboard-port"]}/incidents", failure.Link);
        Assert.DoesNotContain(dead.Folder, receiver.Accepted[0].Json, StringComparison.Ordinal);

        await site.StopAsync();
        site.Disks.Add(dead.Folder);
        await site.RestartAsync();
        await receiver.WaitForAsync(2);
        await site.Server.Services.WaitUntilAllIsSentAsync();

        Assert.Equal(["disk-2 failed", "Resolved: disk-2 failed, and was rebuilt"], receiver.Titles());
        await site.StopAsync();
        string holder = Assert.Single(Directory.GetFiles(site.Folder.Root, "*", SearchOption.AllDirectories), HasUrl);
        Assert.Equal(site.Folder.SettingsFile, holder);
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(holder));

        static bool HasUrl(string file) => File.ReadAllText(file).Contains("swordfish", StringComparison.Ordinal);
    }
}
