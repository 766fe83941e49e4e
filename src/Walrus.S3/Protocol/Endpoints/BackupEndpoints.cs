using Microsoft.AspNetCore.Http;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>The endpoints for <c>walrus backup --to</c>. They serve the blobs of every account, but only to the root key.</summary>
internal sealed class BackupEndpoints(
    CatalogDatabase catalog, BackupRuns runs, BackupMonitor monitor, LedgerReplica replica, CertifiedBlobs blobs)
{
    private const int MaxNamedObjects = 1000, MaxTargetLength = 64;

    public (string Name, Func<S3Request, Task> Run)? Find(string method, string[] path) => (method, path) switch
    {
        ("POST", ["runs"]) => ("BeginBackup", BeginAsync),
        ("PUT", ["runs", string id]) => ("RenewBackup", request => RenewAsync(request, id)),
        ("DELETE", ["runs", string id]) => ("EndBackup", request => runs.EndAsync(id, request.Aborted)),
        ("POST", ["history"]) => ("RecordBackup", RecordAsync),
        ("DELETE", ["history"]) => ("ForgetBackups", request => monitor.ForgetAsync(request.Aborted)),
        ("GET", ["blobs"]) => ("ListCertified", ListAsync),
        ("GET", ["blobs", string id]) => ("ReadCertified", request => ReadAsync(request, ParseBlob(id))),
        ("GET", ["objects"]) => ("ListBlobUsers", ListUsersAsync),
        _ => null,
    };

    private static BlobId ParseBlob(string text) =>
        BlobId.TryParse(text, out BlobId blob) ? blob : throw S3Exception.InvalidArgument("A blob id is malformed.");

    private static bool IsSet(S3Request request, string name) => bool.TryParse(request.Parameter(name), out bool value) && value;

    private async Task BeginAsync(S3Request request)
    {
        if (request.Parameter("target") is not { Length: > 0 and <= MaxTargetLength } target
            || request.Number("seconds", min: 1, max: (long)BackupRuns.MaxDuration.TotalSeconds) is not { } seconds)
            throw S3Exception.InvalidArgument($"The query needs seconds, and a target of at most {MaxTargetLength} characters.");

        await replica.RequireKnownBlocksAsync(request.Aborted);
        string id = await runs.BeginAsync(target, TimeSpan.FromSeconds(seconds), IsSet(request, "take-over"), request.Aborted);
        S3RunBody run = replica.Read(machine => new S3RunBody(
            id, machine.Network.ToString(), machine.Genesis.Shards,
            [.. machine.CurrentCommittee.Members.Select(member => Describe(machine.FindNode(member.Node)!))],
            monitor.Latest, monitor.Earliest));
        await request.Response.WriteAsJsonAsync(run, S3Json.Default.S3RunBody);

        static S3NodeBody Describe(StorageNode node) => new(node.Name, node.BlsKey.Bytes.ToArray());
    }

    private Task RenewAsync(S3Request request, string id) =>
        runs.RenewAsync(id, request.Number("last-row", max: long.MaxValue) ?? long.MaxValue, request.Aborted);

    private Task RecordAsync(S3Request request)
    {
        long seconds = request.Number("taken", max: DateTimeOffset.MaxValue.ToUnixTimeSeconds())
            ?? throw S3Exception.InvalidArgument("The query does not say when the backup was taken.");
        return monitor.RecordAsync(DateTimeOffset.FromUnixTimeSeconds(seconds), request.Aborted);
    }

    private async Task ListAsync(S3Request request)
    {
        BlobId? after = request.Parameter("after") is { } text ? ParseBlob(text) : null;
        S3CertifiedBody[] page = await blobs.ListAsync(after, request.Aborted);
        await request.Response.WriteAsJsonAsync(page, S3Json.Default.S3CertifiedBodyArray);
    }

    private Task ReadAsync(S3Request request, BlobId blob) => blobs.CopyAsync(
        blob, IsSet(request, "verified"), length => request.Response.ContentLength = length, request.Response.Body, request.Aborted);

    private async Task ListUsersAsync(S3Request request)
    {
        HashSet<BlobId> wanted = [.. (request.Parameter("blobs") ?? "").Split(',').Take(S3RunBody.MaxNamedBlobs).Select(ParseBlob)];
        S3FindingBody[] users = await FindUsersAsync(wanted).Take(MaxNamedObjects).ToArrayAsync(request.Aborted);
        await request.Response.WriteAsJsonAsync(users, S3Json.Default.S3FindingBodyArray);
    }

    private async IAsyncEnumerable<S3FindingBody> FindUsersAsync(HashSet<BlobId> wanted)
    {
        foreach (Bucket bucket in await catalog.QueryAsync(static db => db.ListBucketsAsync()))
        {
            await foreach (AuditPage page in new AuditPages(catalog).ListAsync(bucket))
            {
                foreach (AuditEntry entry in page.Entries)
                {
                    IEnumerable<BlobLocation> places = entry.AllExtents.Select(static extent => extent.Location).OfType<BlobLocation>();
                    if (places.FirstOrDefault(place => wanted.Contains(place.Blob))?.Blob.ToString() is { } blob)
                        yield return new(bucket.Name, entry.Key, entry.Upload, IsLost: false, blob, "it is not backed up", entry.Version);
                }
            }
        }
    }
}
