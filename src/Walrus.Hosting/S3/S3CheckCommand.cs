using System.CommandLine;
using System.Security.Cryptography;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Files;
using Walrus.Client.Http;
using Walrus.Client.S3;
using Walrus.Hosting.Cloud;
using Walrus.Hosting.Options;
using Walrus.S3;
using Walrus.S3.Model;
using Walrus.Storage.Postgres.Clusters;

namespace Walrus.Hosting.S3;

/// <summary>
/// <c>check-s3 URL</c> stores and reads an object, which is what <c>helm test</c> runs. It finds the root key as a gateway does, from the
/// settings in the environment.
/// </summary>
internal static class S3CheckCommand
{
    // Smaller objects may stay in the database, and would not reach the storage nodes.
    private const int ObjectBytes = 1 << 20;

    public static Command Create()
    {
        Argument<string> url = new("url") { Description = "The address of the cluster's S3." };
        Option<string> certificate = new("--certificate") { Description = "PEM file with the only certificate to accept." };
        Command command = new("check-s3", "Stores and reads an object in a temporary bucket of a cluster, and starts nothing.")
            { url, certificate };
        command.SetAction((parsed, cancellationToken) =>
            RunAsync(parsed.GetRequiredValue(url), parsed.GetValue(certificate), cancellationToken));
        return command;
    }

    /// <returns>The exit code.</returns>
    private static async Task<int> RunAsync(string url, string? certificate, CancellationToken cancellationToken)
    {
        try
        {
            if (!Uri.TryCreate(url, UriKind.Absolute, out Uri? endpoint) || endpoint.Scheme is not ("http" or "https"))
                throw new OptionException($"check-s3: '{url}' is not an HTTP or HTTPS address.");
            ServerOptions options = ServerOptions.From(Host.CreateApplicationBuilder().Configuration);
            S3Credentials key = options.S3Settings.RootKey ?? await DeriveRootKeyAsync(options, cancellationToken);
            using HttpMessageHandler network = HttpHandlers.Create(new ServedAddresses(endpoint, endpoint, certificate).Configure);
            await CheckAsync(new S3Client(network, endpoint, key.AccessKey, key.SecretKey, TimeProvider.System), cancellationToken);
            await Console.Out.WriteLineAsync($"Stored and read an object of 1 MiB at {url}.", CancellationToken.None);
            return 0;
        }
        catch (Exception ex) when (ex is OptionException or S3ClientException or IOException or InvalidDataException)
        {
            await Console.Error.WriteLineAsync(ex.Message, CancellationToken.None);
            return 1;
        }
    }

    public static async Task<S3Credentials> DeriveRootKeyAsync(ServerOptions options, CancellationToken cancellationToken)
    {
        if (options.ClusterSecret is not { } secret)
            throw new OptionException("check-s3 needs Walrus__ClusterSecret and the database, or Walrus__S3AccessKey and its secret.");
        await EntraSignIn.ApplyAsync(options.AzureSettings, cancellationToken);
        await using ClusterRegistry registry = new(options.RegistryConnection!, secret);
        ClusterState cluster = await registry.ReadAsync(cancellationToken);
        return cluster.Founding is { } founding
            ? new MasterKey(founding.Keys.Buckets()).DeriveRootKey()
            : throw new InvalidDataException("The cluster has not been founded yet, because some storage nodes have not started.");
    }

    private static async Task CheckAsync(S3Client s3, CancellationToken cancellationToken)
    {
        string bucket = $"check-{RandomNumberGenerator.GetHexString(16, lowercase: true)}";
        await s3.CreateBucketAsync(bucket, isPublic: false, cancellationToken, undo: TimeSpan.Zero);
        try
        {
            byte[] content = RandomNumberGenerator.GetBytes(ObjectBytes);
            await s3.CallAsync(new S3Call(HttpMethod.Put, bucket, "check") { Body = content }, cancellationToken);
            S3Answer read = await s3.CallAsync(new S3Call(HttpMethod.Get, bucket, "check"), cancellationToken);
            if (!read.Body.AsSpan().SequenceEqual(content))
                throw new InvalidDataException("The object that was read differs from the one that was stored.");
        }
        finally
        {
            await RemoveAsync(s3, bucket);
        }
    }

    /// <summary>Reports a failure without throwing, so that it does not hide the reason why the check has failed.</summary>
    private static async Task RemoveAsync(S3Client s3, string bucket)
    {
        try
        {
            await s3.DeleteObjectAsync(bucket, "check", CancellationToken.None);
            await s3.DeleteBucketAsync(bucket, CancellationToken.None);
        }
        catch (S3ClientException exception)
        {
            await Console.Error.WriteLineAsync($"The bucket {bucket} is left, so delete it yourself. {exception.Message}");
        }
    }
}
