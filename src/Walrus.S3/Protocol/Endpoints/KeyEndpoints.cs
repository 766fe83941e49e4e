using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>Lists, creates, changes and deletes access keys.</summary>
internal sealed class KeyEndpoints(CatalogDatabase catalog, AccessKeys keys, KeyMonitor monitor, CatalogSnapshots snapshots)
{
    private const string InEffect = "The change is in effect, but a restore could undo it";

    // The keys that this process has deleted without a snapshot. A repeated deletion of one succeeds once it has that snapshot.
    private readonly ConcurrentDictionary<string, bool> _unsaved = [];

    public async Task ListAsync(S3Request request) =>
        await request.Response.WriteAsJsonAsync(await monitor.ListAsync(), S3Json.Default.S3KeyBodyArray);

    /// <summary>Creates an access key from the request's query parameters.</summary>
    public Task PostAsync(S3Request request)
    {
        RefuseOtherParameters(request, ["user", "bucket", "read-only"], "A key takes user, bucket and read-only.");
        if (!bool.TryParse(request.Parameter("read-only") ?? "false", out bool readOnly))
            throw S3Exception.InvalidValue("read-only", request.Parameter("read-only"), "true or false");

        string[]? buckets = request.Parameter("bucket") is { } bucket ? [bucket] : null;
        return CreateAsync(request, new S3KeyOrder(User: request.Parameter("user"), Buckets: buckets, ReadOnly: readOnly));
    }

    /// <summary>Creates an access key from the properties in the request body.</summary>
    public Task PutAsync(S3Request request) => CreateAsync(
        request, ReadBody(request, S3Json.Default.S3KeyOrder, "name, accessKey, secretKey, user, buckets, readOnly, policy or expires"));

    /// <summary>Changes a key's name, policy or end. Its id and secret stay, so its application needs no change.</summary>
    public async Task PatchAsync(S3Request request, string id)
    {
        S3KeyChange change = ReadBody(request, S3Json.Default.S3KeyChange, "name, policy, expires, removesPolicy or neverExpires");
        RequireFuture(change.Expires, request.Now);
        if (IsConfigured(id))
            throw S3Exception.InvalidRequest($"The key '{id}' comes from the server's configuration. Change it there.");

        string[] warnings = [];
        StoredKey changed = await catalog.WriteAsync(
            async db =>
            {
                StoredKey before = await db.FindAccessKeyAsync(id) ?? throw ExplainMissingRow(id);
                S3KeyOrder order = change.ApplyTo(keys.ReadOrder(before));
                warnings = KeyRequirements.Check(order);
                StoredKey after = keys.Create(order, before.User, before.Created).Key;
                await db.TryDeleteKeyAsync(id);
                await db.TryInsertKeyAsync(after);
                return after;
            },
            request.Aborted);
        await SaveOnNetworkAsync(request, InEffect);
        await AnswerAsync(request, keys.Describe(changed), warnings);
    }

    public async Task DeleteAsync(S3Request request, string id)
    {
        // Try to delete the key from the catalog even if the server's configuration has a key with this id. A stored key and a configured
        // key can have the same id.
        bool isDeleted = await catalog.WriteAsync(db => db.TryRevokeKeyAsync(id), request.Aborted) || _unsaved.ContainsKey(id);
        if (isDeleted)
            _unsaved[id] = true;
        keys.Forget(id);
        await monitor.ListAsync();

        // The key may be missing because another process has deleted it, and then failed to take the snapshot.
        string missing = $"The access key '{id}' does not exist. If it was deleted just now, a restore could revive it";
        if (isDeleted || !IsConfigured(id))
            await SaveOnNetworkAsync(request, isDeleted ? InEffect : missing);
        _unsaved.TryRemove(id, out _);
        if (!isDeleted)
            throw ExplainMissingRow(id);
        if (IsConfigured(id))
            throw S3Exception.InvalidRequest($"A stored key '{id}' was deleted, but the configuration has a key with the same id.");
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    private static T ReadBody<T>(S3Request request, JsonTypeInfo<T> type, string properties)
    {
        RefuseOtherParameters(request, [], "The key's properties belong in the body.");
        try
        {
            return JsonSerializer.Deserialize(request.Document, type)
                ?? throw S3Exception.InvalidArgument($"The body must be an object with {properties}.");
        }
        catch (JsonException exception)
        {
            throw S3Exception.InvalidArgument($"Invalid JSON at {exception.Path}: expected an object with {properties}.");
        }
    }

    private static void RequireFuture(DateTimeOffset? end, DateTimeOffset now)
    {
        if (end <= now)
            throw S3Exception.InvalidArgument($"The key would expire at {HumanText.Time(end.Value)}, which has passed.");
    }

    // Unknown parameters are rejected, so that a misspelled restriction does not create an unrestricted key.
    private static void RefuseOtherParameters(S3Request request, string[] known, string advice)
    {
        if (request.Query.Keys.Except(known).FirstOrDefault(static name => !S3Request.IsAmazonHeader(name)) is { } unknown)
            throw S3Exception.InvalidArgument($"Unknown parameter '{unknown}'. {advice}");
    }

    /// <summary>Saves a change that takes rights away, because the restore of an earlier snapshot would give them back.</summary>
    private async Task SaveOnNetworkAsync(S3Request request, string risk)
    {
        try
        {
            await snapshots.SupersedeAsync(request.Aborted);
        }
        catch (Exception exception) when (!request.Aborted.IsCancellationRequested)
        {
            throw S3Exception.ServiceUnavailable($"{risk}, because S3's snapshot has failed. Try again. {exception.Message}");
        }
    }

    private bool IsConfigured(string id) => id == keys.Root.AccessKey || keys.IsDeclared(id);

    private S3Exception ExplainMissingRow(string id)
    {
        if (id == keys.Root.AccessKey)
            return S3Exception.InvalidRequest(
                "The root key cannot be deleted. Replace it with Walrus__S3AccessKey and Walrus__S3SecretKey.");
        return keys.IsDeclared(id)
            ? S3Exception.InvalidRequest($"The key '{id}' is declared. Remove it from Walrus__S3Keys, and restart the server.")
            : new S3Exception(404, "NoSuchEntity", $"The access key '{id}' does not exist.");
    }

    private async Task CreateAsync(S3Request request, S3KeyOrder order)
    {
        order = order with { Buckets = order.Buckets?.Distinct().ToArray() };
        string[] warnings = KeyRequirements.Check(order);
        RequireFuture(order.Expires, request.Now);

        (StoredKey key, string secret) = keys.Create(order, await FindUserAsync(order), request.Now);
        if (IsConfigured(key.Id) || !await catalog.WriteAsync(db => db.TryInsertKeyAsync(key), request.Aborted))
            throw new S3Exception(409, "EntityAlreadyExists", $"The access key '{key.Id}' already exists.");

        List<Bucket> buckets = order.Buckets is null ? [] : await catalog.QueryAsync(BucketTable.ListBucketsAsync);
        IEnumerable<string> missing =
            from name in (order.Buckets ?? []).Except(buckets.Select(static bucket => bucket.Name))
            select $"The bucket '{name}' does not exist yet, and this key cannot create it.";
        await AnswerAsync(request, keys.Describe(key) with { SecretKey = secret }, [.. warnings, .. missing]);
    }

    private async Task AnswerAsync(S3Request request, S3KeyBody key, string[] warnings)
    {
        if (key.Expires is not null || key.SecretKey is null)
            await monitor.ListAsync();
        await request.Response.WriteAsJsonAsync(key with { Warnings = warnings is [] ? null : warnings }, S3Json.Default.S3KeyBody);
    }

    /// <summary>
    /// Returns the user to whom a new access key will belong. If the request specifies buckets but no user, returns the owner of those
    /// buckets.
    /// </summary>
    private async Task<string> FindUserAsync(S3KeyOrder order)
    {
        string? user = order.User;
        foreach (string name in order.Buckets ?? [])
        {
            string? owner = (await catalog.QueryAsync(db => db.FindBucketAsync(name)))?.Owner;
            user ??= owner;
            if (owner is not null && owner != user)
                throw S3Exception.InvalidArgument($"The bucket '{name}' belongs to '{owner}', so a key of '{user}' could not use it.");
        }

        return user ?? S3Setup.RootUser;
    }
}
