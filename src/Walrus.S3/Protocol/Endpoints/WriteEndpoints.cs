using System.Xml.Linq;
using Walrus.Client.Reading;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>
/// Stores and copies objects. The bytes are made durable first, and then one transaction checks the conditions and updates the key. A
/// compliance-mode lock is written to the network last, so that a rejected upload leaves no record.
/// </summary>
internal sealed class WriteEndpoints(
    S3Setup setup, PartReceiver parts, ContentStore store, StoreBudget budget, LockingWrites locks, NetworkClock clock)
{
    // A copy's ETag is an MD5, so a multipart source must be read to compute it. This is Amazon's size limit for a copy.
    private const long MaxHashedCopy = 5L << 30;

    // Clients compare this time with their files' timestamps, so use the calendar. It follows the machine's clock, or a test network's.
    private DateTimeOffset Now => clock.Calendar.GetUtcNow();

    public Task PutAsync(S3Request request) => request.Parameter("partNumber") is null
        ? StoreAsync(request, (0, long.MaxValue))
        : throw S3Exception.InvalidArgument("A partNumber needs an uploadId.");

    /// <summary>Stores the request body, whose length must be within the given range.</summary>
    public async Task<ObjectSummary> StoreAsync(S3Request request, (long Min, long Max) lengths)
    {
        ObjectMetadata metadata = NewObject.Read(request);
        ChecksumAlgorithm algorithm = request.Body.Algorithm ?? ChecksumAlgorithm.Default;
        RequireReplaceable(request, request.Bucket, request.Found.Object, request.Body.Length ?? 0);
        await locks.FinishEarlierAttemptAsync(request, metadata.Attributes, request.Body.Length);
        NewPart part = await parts.ReceiveAsync(request, metadata.Attributes, algorithm, lengths);
        ObjectSummary stored = await SecureAsync(request, CommitAsync(request, part, algorithm, metadata));

        NewObject.Describe(request, stored, setup.Settings.Day);
        request.Response.Headers.ETag = stored.ETag;
        request.Response.Headers[algorithm.Header] = stored.Checksum;
        request.Response.Headers["x-amz-checksum-type"] = stored.ChecksumType;
        return stored;
    }

    public async Task CopyAsync(S3Request request)
    {
        ObjectMetadata sent = NewObject.Read(request);
        ChecksumAlgorithm? wanted = ChecksumAlgorithm.Parse(request.Header("x-amz-checksum-algorithm"));
        StoredObject source = PartReceiver.RequireSource(request);
        ObjectSummary original = source.Summary;
        ObjectMetadata metadata = request.Replaces(S3Request.MetadataDirective)
            ? sent
            : sent with { Headers = ObjectHeaders.Inherit(source.Headers, sent.Headers) };
        if (request.Source!.Name == new CopyName(request.BucketName, request.Key, Version: null) && !ChangesSomething(request))
        {
            throw S3Exception.InvalidRequest(
                $"Copying an object onto itself changes nothing. To change its metadata, send {S3Request.MetadataDirective}: REPLACE.");
        }

        RequireReplaceable(request, request.Bucket, request.Found.Object, original.Size);
        await locks.FinishEarlierAttemptAsync(request, metadata.Attributes, original.Size);
        ChecksumAlgorithm algorithm = wanted ?? original.Algorithm;
        bool keepsParts = MayKeepParts(request, wanted) && await parts.CanShareAsync(request, metadata.Attributes, source.Segments);
        Task<ObjectSummary> copying = keepsParts ? ShareAsync(request, source, metadata) : StoreCopyAsync();
        ObjectSummary stored = await request.KeepAliveAsync(SecureAsync(request, copying), clock.Underlying);
        if (!request.Response.HasStarted)
            NewObject.Describe(request, stored, setup.Settings.Day);
        XElement?[] checksum = [Field(algorithm.Element, stored.Checksum), Field("ChecksumType", stored.ChecksumType)];
        await request.AnswerAsync("CopyObjectResult", Field("LastModified", stored.ModifiedSecond), Field("ETag", stored.ETag), checksum);

        async Task<ObjectSummary> StoreCopyAsync()
        {
            NewPart part = await parts.CopyAsync(request, new ByteRange(0, original.Size), metadata.Attributes, algorithm);
            return await CommitAsync(request, part, algorithm, metadata);
        }
    }

    /// <summary>
    /// Checks conditions and the quota. This runs before the body is read, so that a rejected upload stores nothing, and again at commit.
    /// </summary>
    private static void RequireReplaceable(S3Request request, Bucket bucket, StoredObject? latest, long size)
    {
        ObjectSummary? current = latest is { Summary.IsMarker: false } ? latest.Summary : null;
        Conditions.RequireForWrite(request, current);
        bool freesCurrent = current is { Version: null } && bucket.Settings.Versioning != Versioning.Enabled;
        bucket.RequireRoomFor(size - (freesCurrent ? current!.Size : 0));
    }

    /// <summary>
    /// Returns whether a copy may keep its source's parts, ETag and checksum, so that no byte is read. A multipart object that is copied
    /// onto its own key keeps them, unless the request asks for a checksum of all its bytes that it does not have.
    /// </summary>
    private static bool MayKeepParts(S3Request request, ChecksumAlgorithm? wanted)
    {
        CopySource source = request.Source!;
        ObjectSummary original = source.Object.Summary;
        if ((wanted ?? original.Algorithm) != original.Algorithm)
            return false;
        bool hasSameKey = source.Bucket.Id == request.Bucket.Id && original.Key == request.Key;
        return original.Size > MaxHashedCopy || (hasSameKey && original.IsMultipart && (wanted is null || !original.IsComposite));
    }

    private static bool ChangesSomething(S3Request request)
    {
        string[] headers = ["x-amz-checksum-algorithm", NewObject.StorageClassHeader, EncryptionHeaders.Own, ObjectHeaders.Redirect];
        return request.Replaces(S3Request.MetadataDirective) || request.Replaces(S3Request.TaggingDirective)
            || headers.Any(name => request.Header(name) is not null) || request.Bucket.Settings.EncryptsAll
            || EncryptionHeaders.ReadCustomerKey(request) is not null
            || EncryptionHeaders.ReadCustomerKey(request, EncryptionHeaders.OfSource) is not null;
    }

    private async Task<ObjectSummary> SecureAsync(S3Request request, Task<ObjectSummary> storing) =>
        await locks.SecureAsync(request, await storing);

    private async Task<ObjectSummary> CommitAsync(S3Request request, NewPart part, ChecksumAlgorithm algorithm, ObjectMetadata metadata)
    {
        await locks.RequirePossibleAsync(request, metadata.Attributes, part.Content.Shared);
        return await locks.CommitAsync(request, async db =>
        {
            KeyState state = await db.FindKeyAsync(request.Bucket, request.Key);
            Part added = await part.AddAsync(db, request.Bucket);
            return await PutAsync(db, request, state, StoredObject.Of(request.Key, Now, added, algorithm, metadata));
        });
    }

    /// <summary>Creates a copy that shares the source object's parts.</summary>
    private async Task<ObjectSummary> ShareAsync(S3Request request, StoredObject source, ObjectMetadata metadata)
    {
        await store.AdmitRowsAsync(RowSize.Fixed + Part.Encode(source.Parts).Length, request.Aborted);
        await locks.RequirePossibleAsync(request, metadata.Attributes, source.Segments);
        return await locks.CommitAsync(request, CommitSharedAsync);

        async Task<ObjectSummary> CommitSharedAsync(SqlSession db)
        {
            KeyState state = await db.FindKeyAsync(request.Bucket, request.Key);
            await BucketEncodings.RequireSameAsync(db, request.Source!.Bucket.Id, request.Bucket.Id);
            await db.RetainAsync(source.Segments);
            ObjectSummary summary =
                source.Summary with { Key = request.Key, Modified = Now, Attributes = metadata.Attributes, Superseded = null };
            return await PutAsync(db, request, state, new StoredObject(summary, metadata.Headers, source.Parts));
        }
    }

    private async Task<ObjectSummary> PutAsync(SqlSession db, S3Request request, KeyState state, StoredObject stored)
    {
        ObjectAttributes attributes = stored.Summary.Attributes;
        RequireReplaceable(request, state.Bucket, state.Current, stored.Summary.Size);
        await BucketSettingEndpoints.RequireUsersAsync(db, attributes.Acl, state.Bucket.Owner, attributes.Owner);
        ObjectSummary created = await db.PutObjectAsync(state, stored);
        budget.CountVersion(LongRows.SizeOfAdding(state, stored));
        string eventName = request switch
        {
            { Source: not null } => EventNames.Copy,
            { Http.Request.Method: "POST" } => EventNames.Post,
            _ => EventNames.Put,
        };
        db.Events.AddCreation(state.Bucket, eventName, created, stored.Headers, request.EventOrigin);
        return created;
    }
}
