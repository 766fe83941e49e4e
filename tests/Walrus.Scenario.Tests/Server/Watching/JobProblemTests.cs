using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Walrus.Core.Identifiers;
using Walrus.Grains.Epochs;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Server.Watching;

public sealed class JobProblemTests
{
    private static readonly string[] SmallNetwork = ["--nodes", "4", "--shards", "10", "--dev", "true"];

    private static readonly string[] Loops =
    [
        "availability_proofs", "challenge_adoption", "challenge_rounds", "challenge_transcripts", "checkpoints", "clock_watch",
        "dashboard_trends", "epochs", "health_checks", "node_addresses", "node_following", "node_liveness", "node_problems",
        "node_challenges", "node_healing", "node_repair", "node_statements", "orderer_watch", "read_settlement", "s3_webhook_delivery",
        "expired_objects",
    ];

    [Fact]
    public async Task An_exception_in_the_epoch_job_shows_in_health_and_status_while_the_server_keeps_working()
    {
        using TemporaryFolder data = new();
        BreakableGrains grains = (BreakableGrains)DispatchProxy.Create<IGrainFactory, BreakableGrains>();
        await using HostedServer server = await StartAsync(data, grains);
        WalrusTestClient client = new(server.Gateway);

        grains.IsBroken = true;
        await client.StoreAsync(new byte[100], epochs: 5);
        await Until("the failure is reported", () => ReportsAsync(server, "job_failing: The job epochs failed: Out of order."));
        CommandRun jobs = await HostedCommand.RunAsync("status", "--jobs", "--url", $"{server.Gateway.BaseAddress}");
        Assert.Matches(" epochs +failing.*Out of order", jobs.Out);
        Assert.All(Loops, name => Assert.Contains($" {name} ", jobs.Out, StringComparison.Ordinal));
        await client.StoreAsync(new byte[200], epochs: 5);

        grains.IsBroken = false;
        await DevelopmentControls.AdvanceAsync(server.Gateway, epochs: 1);
        await Until("the failure has ended", async () => !await ReportsAsync(server, "job_failing"));
        await server.StopAsync();
    }

    [Fact]
    public async Task A_transcript_that_cannot_be_saved_fails_its_job_until_it_is_saved_and_others_are_still_served()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 4 });
        TranscriptKeeper keeper = network.Services(0).GetRequiredService<TranscriptKeeper>();
        JobRunner job = network.Services(0).GetRequiredService<JobRegistry>().RunnerOf<TranscriptKeeper>();
        await network.Client.StoreAsync(new byte[100], epochs: 5);
        await network.Clock.AdvanceEpochsAsync(1);
        DirectoryInfo obstacle = Directory.CreateDirectory(Path.Combine(Path.GetDirectoryName(await FindAsync(1))!, "epoch-2.json.new"));

        await network.Clock.AdvanceEpochsAsync(1);
        await job.SettleAsync(CancellationToken.None);

        Assert.Contains(obstacle.Name, job.Failure, StringComparison.Ordinal);
        Assert.NotNull(await FindAsync(1));
        obstacle.Delete();
        await job.SettleAsync(CancellationToken.None);
        Assert.Null(job.Failure);
        Assert.NotNull(await FindAsync(2));

        async Task<string?> FindAsync(uint epoch)
        {
            await using Stream? transcript = await keeper.FindAsync(new Epoch(epoch), CancellationToken.None);
            return (transcript as FileStream)?.Name;
        }
    }

    private static Task<HostedServer> StartAsync(TemporaryFolder data, BreakableGrains grains) => HostedServer.StartAsync(
        ServerProcessHandle.Arguments(ServerPorts.Find(), data.Path, [.. SmallNetwork, "--s3-port", $"{FreePorts.Take()}"]),
        environment: null,
        services =>
        {
            // This clock advances a minute on every read, so the job_failing problem is reported without the usual delay.
            FakeTimeProvider hurried = new() { AutoAdvanceAmount = TimeSpan.FromMinutes(1) };
            services.AddSingleton(provider => ActivatorUtilities.CreateInstance<HealthRegistry>(provider, hurried));
            services.AddSingleton(provider =>
            {
                grains.Inner = provider.GetRequiredService<IGrainFactory>();
                return ActivatorUtilities.CreateInstance<EpochDriver>(provider, grains);
            });
        });

    private static async Task<bool> ReportsAsync(HostedServer server, string text)
    {
        string health = await server.Gateway.GetStringAsync(new Uri("/health", UriKind.Relative), TestContext.Current.CancellationToken);
        return health.Contains(text, StringComparison.Ordinal);
    }

    public class BreakableGrains : DispatchProxy
    {
        public IGrainFactory? Inner { get; set; }

        public bool IsBroken { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            IsBroken ? throw new InvalidOperationException("Out of order.") : targetMethod!.Invoke(Inner, args);
    }
}
