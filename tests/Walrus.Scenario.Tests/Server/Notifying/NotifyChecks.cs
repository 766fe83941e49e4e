using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Notifying;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Notifying;

internal static class NotifyChecks
{
    private static readonly NoticeTimes Quick = new()
    {
        Period = TimeSpan.FromMilliseconds(200),
        Settle = TimeSpan.FromSeconds(3),
        RequestTimeout = TimeSpan.FromSeconds(5),
    };

    public static void Hurry(IServiceCollection services) => services.AddSingleton(Quick);

    public static void HurryRejected(IServiceCollection services) => services.AddSingleton(Quick with { Aside = Quick.Period });

    public static MessageBody[] Messages(this WebhookTarget receiver) =>
        [.. receiver.Accepted.Select(static received => ApiJson.Read<MessageBody>(JsonElement.Parse(received.Json)))];

    public static string[] Titles(this WebhookTarget receiver) => [.. receiver.Messages().Select(static message => message.Title)];

    public static JobStatus NotifyJob(this IServiceProvider process) =>
        process.GetRequiredService<JobRegistry>().List().Single(static job => job.Name == "notify");

    /// <summary>Waits until the job has looked often enough to notice whatever there is, and has nothing left to send.</summary>
    public static Task WaitUntilAllIsSentAsync(this IServiceProvider process)
    {
        long enough = process.NotifyJob().Steps + (long)(1.5 * Quick.Settle / Quick.Period);
        return Until("all is sent", () => process.NotifyJob() is { Progress: null } job && job.Steps > enough);
    }

    public static async Task SwitchNodeAsync(this HttpClient gateway, int index, string action)
    {
        using HttpResponseMessage response = await gateway.PostAsync(new Uri($"/dev/v1/nodes/{index}/{action}", UriKind.Relative), null);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }
}
