using System.Text.Json;
using Walrus.Client.S3;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Scenario.Tests.Cli.S3;

public sealed class RewindPlanTests
{
    [Fact]
    public async Task A_rewind_to_the_second_that_a_listing_shows_brings_back_that_version()
    {
        await using UndoSite site = await UndoSite.StartAsync();
        await site.PutAsync("edited", 1);
        await site.BeginSecondAsync();
        await site.PassAsync(TimeSpan.FromMilliseconds(400));
        await site.PutAsync("edited", 2);
        await site.PutAsync("new", 2);
        string listed = (await site.Bucket.GetAsync("")).All("LastModified")[0], second = listed.Replace(".000", "");
        Assert.Equal(0, (await site.RunAsync("rewind", "photos", "--to", second, "--dry-run")).ExitCode);
        await site.BeginSecondAsync();
        await site.PutAsync("edited", 3);

        JsonElement plan = await PlanAsync(site, second);
        string warning = (await site.RunAsync("rewind", "photos", "--to", second, "--yes")).Error;

        Assert.Contains("includes 2 changes within its second", warning, StringComparison.Ordinal);
        await site.Bucket.AssertHoldsAsync("edited", [2]);
        await site.Bucket.AssertHoldsAsync("new", [2]);
        Assert.Equal(2, plan.GetProperty("versions in that second").GetInt32());
        Assert.Contains($"use --to {second}", (await site.RunAsync("rewind", "photos", "--to", listed, "--dry-run")).Error);

        await site.RunAsync("rewind", "photos", "--to", plan.GetProperty("to exclude them").GetString()!, "--yes");
        await site.Bucket.AssertHoldsAsync("edited", [1]);
        Assert.Equal(["edited"], await site.Bucket.ListAsync());
    }

    [Fact]
    [Needs(Tool.Shell)]
    public async Task A_rewind_that_began_at_the_very_start_of_a_second_is_undone_by_its_command()
    {
        await using UndoSite site = await UndoSite.StartAsync();
        await site.PutAsync("key", 1);
        await site.BeginSecondAsync();
        await site.PutAsync("key", 2);
        await site.BeginSecondAsync();

        JsonElement done = ReadJson(await site.RunAsync("rewind", "photos", "--to", "2s", "--yes", "--json"));
        await site.Bucket.AssertHoldsAsync("key", [1]);
        await site.BeginSecondAsync();
        await site.PasteAsync($"{done.GetProperty("undo with")} --yes");

        await site.Bucket.AssertHoldsAsync("key", [2]);
    }

    [Fact]
    public async Task The_plan_lists_its_keys_and_only_deleted_keeps_the_edits()
    {
        await using UndoSite site = await UndoSite.StartAsync();
        string[] deleted = [.. Enumerable.Range(100, 250).Select(static key => $"deleted {key}")];
        await Task.WhenAll(deleted.Concat(["edited", "same"]).Select(key => site.Bucket.PutAsync(key, [])));
        string good = RewindTime.FormatSecond(site.Now);
        await site.BeginSecondAsync();
        await Task.WhenAll(deleted.Select(site.Bucket.DeleteAsync));
        await site.PutAsync("edited", 2);
        await site.PutAsync("new\u001b", 2);

        JsonElement plan = await PlanAsync(site, good, "--list"), keys = plan.GetProperty("keys");
        Assert.Equal(deleted, keys.GetProperty("bring back").Deserialize<string[]>());
        Assert.Equal(252, plan.GetProperty("versions in that second").GetInt32());
        string text = (await site.RunAsync("rewind", "photos", "--to", good, "--list", "--dry-run")).Out;
        Assert.Matches(@"bring back  deleted 349\s+replace     edited\s+hide        new", text);
        Assert.DoesNotContain('\u001b', text);

        Assert.Contains("--only-deleted", (await PlanAsync(site, good, "--only-deleted")).GetProperty("repeat with").GetString());
        JsonElement done = ReadJson(await site.RunAsync("rewind", "photos", "--to", good, "--only-deleted", "--yes", "--json"));

        Assert.Equal([250, 0, 0], ((string[])["brought back", "replaced", "hidden"]).Select(name => done.GetProperty(name).GetInt32()));
        await site.Bucket.AssertHoldsAsync("deleted 349", []);
        await site.Bucket.AssertHoldsAsync("edited", [2]);
        await site.Bucket.AssertHoldsAsync("new\u001b", [2]);
    }

    [Fact]
    [Needs(Tool.Shell)]
    public async Task A_repeated_rewind_skips_what_was_written_after_the_first_plan()
    {
        await using UndoSite site = await UndoSite.StartAsync();
        await site.PutAsync("broken", 1);
        await site.PutAsync("mended", 1);
        string good = RewindTime.FormatSecond(site.Now);
        await site.BeginSecondAsync();
        await site.PutAsync("broken", 2);
        await site.PutAsync("mended", 2);
        JsonElement plan = await PlanAsync(site, good);
        await site.PutAsync("mended", 3);
        await site.PutAsync("new", 3);

        await site.PasteAsync($"{plan.GetProperty("repeat with")} --yes");

        await site.Bucket.AssertHoldsAsync("broken", [1]);
        await site.Bucket.AssertHoldsAsync("mended", [3]);
        await site.Bucket.AssertHoldsAsync("new", [3]);
        Assert.Contains("no plan 999999", (await site.RunAsync("rewind", "photos", "--to", good, "--as-planned", "999999")).Error);
    }

    private static async Task<JsonElement> PlanAsync(UndoSite site, string time, params string[] more) =>
        ReadJson(await site.RunAsync(["rewind", "photos", "--to", time, "--dry-run", "--json", .. more]));

    private static JsonElement ReadJson(CliRun run)
    {
        Assert.True(run.ExitCode == 0, $"{run}");
        return JsonSerializer.Deserialize<JsonElement>(run.Out);
    }
}
