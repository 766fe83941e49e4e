using System.Diagnostics;
using System.Text.RegularExpressions;
using Amazon.S3;
using Amazon.S3.Model;
using Microsoft.Playwright;
using Walrus.Support.Hosts;
using Walrus.Support.Stores;
using Walrus.System.Tests.Browser;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Cluster.Containers;

/// <summary>Deploys as <c>docs/run/kubernetes.md</c> says, and uses what the deployment prints.</summary>
[Suite(Suite.Containers)]
[Needs(Tool.Containers, Tool.Chromium)]
[Collection(nameof(LabCollection))]
public sealed partial class AspireDeployTests(Lab lab, LabKubernetes cluster) : IClassFixture<LabKubernetes>, IAsyncDisposable
{
    private const string Page = "run/kubernetes.md";
    private const string ReadSecrets = "get secret walrus walrus-access -o yaml";

    // The chart asks for 3.5 processors, and the lab may have only two.
    private const string Values = """
        nodes: {resources: {requests: {cpu: 200m}}, disks: {count: 1}}
        gateways: {resources: {requests: {cpu: 200m}}}
        database: {resources: {requests: {cpu: 200m}}}
        s3: {encoding: balanced, buckets: [photos+undo=7d]}
        networkPolicy: {enabled: true}
        """;

    private static readonly byte[] Photo = Bytes.Random(seed: 1, length: 700_000);

    public async ValueTask DisposeAsync() => await cluster.RemoveReleaseAsync();

    [Fact]
    public async Task A_deployment_starts_without_restarts_serves_a_browser_and_can_be_repeated()
    {
        await lab.LoadImageAsync();

        string printed = await DeployAsync(Values, LabKubernetes.Commands(Page, "Deploy"));
        await cluster.AssertNoContainerHasRestartedAsync();
        Assert.DoesNotContain(await ReadSecretAsync("walrus", "cluster-secret"), printed, StringComparison.Ordinal);
        string[] commands = [.. PrintedCommand().Matches(printed).Select(static command => command.Value.TrimEnd()).Distinct()];
        string forward = Assert.Single(commands, static command => command.Contains("port-forward", StringComparison.Ordinal));
        await lab.RunAsync(string.Join('\n', commands.Except([forward])));
        Assert.Equal("ClusterIP", await cluster.KubectlAsync("get service walrus-s3 -o jsonpath={.spec.type}"));
        await UploadWithBrowserAsync(forward);
        await AssertThePodsAreConfinedAsync();
        await AssertOnlyTheOperatorStoresAsync();
        await AssertASecondDeploymentAddsTlsAndKeepsTheSecretsAsync();
    }

    private async Task<string> DeployAsync(string values, string commands)
    {
        ShellResult result = await TryDeployAsync(values, commands);
        Assert.True(result.ExitCode == 0, $"{result.Output}{result.Errors}");
        return result.Output;
    }

    /// <summary>Runs commands, and gives <c>aspire deploy</c> the lab's settings. The lab has installed the Aspire CLI.</summary>
    private async Task<ShellResult> TryDeployAsync(string values, string commands)
    {
        await File.WriteAllTextAsync(Path.Combine(lab.Folder, "values.yaml"), values);
        ShellResult result = await lab.TryRunAsync($$"""
            aspire() { command aspire "$1" --non-interactive --output-path $LAB/output "${@:2}" --Walrus:Values=$LAB/values.yaml; }
            {{commands.Replace("dotnet tool install", "# dotnet tool install", StringComparison.Ordinal)}}
            """);
        TestContext.Current.TestOutputHelper!.WriteLine(result.Output);
        return result;
    }

    private async Task UploadWithBrowserAsync(string portForward)
    {
        Process forward = lab.Start($"exec {portForward}");
        Assert.StartsWith("Forwarding from", await forward.StandardOutput.ReadLineAsync(), StringComparison.Ordinal);
        string[] key = (await cluster.KubectlAsync("exec walrus-gateway-0 -- grep _KEY /data/s3.env")).Split('\n', '=');
        string launcher = Path.Combine(lab.Folder, "chromium");
        await File.WriteAllTextAsync(launcher, $"#!/bin/sh\nexec {string.Join(' ', lab.Enter)} {Browser.Browser.Chromium} \"$@\"\n");
        await lab.RunAsync($"chmod +x {launcher}");
        await using Browser.Browser browser = new() { Program = launcher };
        await browser.InitializeAsync();
        await using Window window = await browser.OpenAsync(new Uri("http://127.0.0.1:31416/"));
        IPage page = window.Page;

        await page.GotoAsync("/");
        await page.GetByLabel("Token").FillAsync(await lab.RunAsync(LabKubernetes.Commands(Page, "Use it")));
        await page.GetByRole(AriaRole.Button, new() { Name = "Sign in", Exact = true }).ClickAsync();
        await page.WaitForSelectorAsync(Window.Live);
        await window.GoAsync("buckets");
        await page.GetByLabel("Access key").FillAsync(key[1]);
        await page.GetByLabel("Secret key").FillAsync(key[3]);
        await page.GetByRole(AriaRole.Button, new() { Name = "Sign in", Exact = true }).ClickAsync();
        await page.GetByRole(AriaRole.Link, new() { Name = "photos" }).ClickAsync();
        await page.Locator("input[multiple]:enabled")
            .SetInputFilesAsync(new FilePayload { Name = "walrus.jpg", MimeType = "image/jpeg", Buffer = Photo });

        await Expect(page.Locator("main")).ToContainTextAsync("1 file stored");
        forward.Kill();
        using AmazonS3Client s3 = await cluster.ConnectAsync();
        using GetObjectResponse response = await s3.GetObjectAsync("photos", "walrus.jpg");
        using MemoryStream stored = new();
        await response.ResponseStream.CopyToAsync(stored);
        Assert.Equal(Photo, stored.ToArray());
    }

    private async Task AssertThePodsAreConfinedAsync()
    {
        await lab.RunAsync("kubectl label namespace walrus pod-security.kubernetes.io/enforce=restricted --warnings-as-errors");
        foreach (string pod in new[] { "walrus-node-0", "walrus-gateway-0", "walrus-postgres-0" })
            Assert.Matches(@"(?m)^\S+ / \S+ ro,", await cluster.KubectlAsync($"exec {pod} -- cat /proc/mounts"));
        await cluster.KubectlAsync("exec walrus-node-1 -- ls /disk-0/slivers/disk.id");
        Assert.Matches("export AWS_SECRET_ACCESS_KEY=", await cluster.KubectlAsync("exec walrus-gateway-0 -- walrus s3 env"));
        Assert.Matches("^status +Healthy", await cluster.KubectlAsync("exec walrus-gateway-0 -- walrus status"));
        await AssertHelmTestPassesAsync();
    }

    private async Task AssertOnlyTheOperatorStoresAsync()
    {
        string gateway = $"http://{await cluster.KubectlAsync("get pod walrus-gateway-0 -o jsonpath={.status.podIP}")}";
        string secret = await ReadSecretAsync("walrus-access", "token-secret");
        string statuses = await lab.RunAsync($$"""
            status() { curl -s -o /dev/null -w '%{http_code} ' "$@"; }
            status -T README.md {{gateway}}:31415/v1/blobs
            status -T README.md {{gateway}}:31417/photos/strange
            status {{gateway}}:31416/
            encode() { basenc --base64url -w 0 | tr -d =; }
            claims=$(printf '{"alg":"HS256"}' | encode).$(printf '{"jti":"1","exp":%s}' $(date -d '1 hour' +%s) | encode)
            token=$claims.$(printf $claims | openssl sha256 -binary -hmac {{secret}} | encode)
            status -T README.md -H "Authorization: Bearer $token" {{gateway}}:31415/v1/blobs
            """);
        Assert.Equal("400 403 401 200 ", statuses);
    }

    private async Task AssertASecondDeploymentAddsTlsAndKeepsTheSecretsAsync()
    {
        string secrets = await cluster.KubectlAsync(ReadSecrets);
        string image = await cluster.KubectlAsync("get pod walrus-gateway-0 -o jsonpath={.spec.containers[0].image}");
        string deploy = $"aspire deploy --no-build --apphost AppHost/AppHost.csproj -- --Walrus:Target=kubernetes --Walrus:Image={image}";
        await lab.RunAsync("""
            cd $LAB
            openssl req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out tls.crt -subj /CN=s3.example \
              -addext subjectAltName=DNS:s3.example
            kubectl -n walrus create secret tls certificate --cert tls.crt --key tls.key
            kubectl -n walrus patch service walrus-s3 -p '{"spec":{"type":"LoadBalancer"}}'
            kubectl -n walrus patch service walrus-s3 --subresource=status -p '{"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]}}}'
            """);

        const string WithTls = $"{Values}\ntls: {{secretName: certificate}}";
        Assert.Contains("would expose objects in cleartext", (await TryDeployAsync(Values, deploy)).Output, StringComparison.Ordinal);
        ShellResult smaller = await TryDeployAsync(WithTls, $"{deploy} --Walrus:Nodes=3");
        Assert.Contains("remove storage nodes that hold shards: walrus-node-3.", smaller.Output, StringComparison.Ordinal);
        string printed = await DeployAsync(WithTls, deploy);

        Assert.Contains("https://192.0.2.1:31417", printed, StringComparison.Ordinal);
        Assert.Equal(secrets, await cluster.KubectlAsync(ReadSecrets));
        await cluster.AssertNoContainerHasRestartedAsync();
        await AssertHelmTestPassesAsync();
        await cluster.KubectlAsync("exec walrus-gateway-0 -- walrus s3 verify --read");
    }

    private async Task AssertHelmTestPassesAsync()
    {
        Assert.Contains("Stored and read an object", await lab.RunAsync("helm test walrus -n walrus --logs"), StringComparison.Ordinal);
        string buckets = await cluster.KubectlAsync("exec walrus-gateway-0 -- walrus s3 bucket list");
        Assert.Contains("photos", buckets, StringComparison.Ordinal);
        Assert.DoesNotContain("check-", buckets, StringComparison.Ordinal);
    }

    private Task<string> ReadSecretAsync(string name, string key) =>
        cluster.KubectlAsync($"get secret {name} -o jsonpath='{{.data.{key}}}' | base64 -d");

    [GeneratedRegex("kubectl --context .*")]
    private static partial Regex PrintedCommand();
}
