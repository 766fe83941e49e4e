using Aspire.Hosting;
using k8s.Models;
using Walrus.AppHost.Deploying;

namespace Walrus.AppHost.Tests.Deploying;

[Needs(Tool.Helm)]
public sealed class BackupChartTests
{
    private const string Target = "database.acceptSingle=true,backup.to=s3://vault/walrus";

    [Fact]
    public async Task A_target_adds_a_job_that_reaches_the_cluster_through_its_service()
    {
        string rendered = await Chart.RenderTextAsync($"{Target},backup.secretName=vault,tls.secretName=tls");

        V1CronJob job = Assert.Single(RenderedChart.List<V1CronJob>(rendered, V1CronJob.KubeKind));
        V1Container container = Assert.Single(job.Spec.JobTemplate.Spec.Template.Spec.Containers);
        Assert.Equal("Forbid", job.Spec.ConcurrencyPolicy);
        Assert.Equal(
            "backup --to=s3://vault/walrus --encryption-key-file=/backup/backup-key --init --keep=30d --via=https://walrus-s3:31417 "
                + "--via-certificate=/tls/tls.crt",
            string.Join(' ', container.Args));
        Assert.Equal("walrus", SecretOf("Walrus__ClusterSecret"));
        Assert.Equal("vault", SecretOf("AWS_SECRET_ACCESS_KEY"));

        string SecretOf(string name) => container.Env.Single(variable => variable.Name == name).ValueFrom.SecretKeyRef.Name;
    }

    [Fact]
    public async Task A_target_needs_its_secret()
    {
        Exception refusal = await Assert.ThrowsAsync<DistributedApplicationException>(() => Chart.RenderTextAsync(Target));

        Assert.Contains("backup.secretName", refusal.Message, StringComparison.Ordinal);
    }
}
