using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.S3.Transfer;
using Walrus.Client.Http;
using Walrus.Client.S3;
using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Faults;

/// <summary>
/// Stores, overwrites and deletes objects at random, and tracks the values that each key may have: its last acknowledged value, or a later
/// value whose request failed. Each key has one writer, which checks the key before each change so that an overwrite cannot hide a lost
/// value. The bucket is versioned, a lifecycle rule deletes old versions, and some versions are locked in compliance mode.
/// </summary>
internal sealed class ChangeLoad : IDisposable
{
    private const string Bucket = "changes", ValueHeader = "x-amz-meta-value";
    private const int Writers = 10, KeysPerWriter = 200;

    // Objects of these two sizes are stored in two pieces. All other objects are stored in one.
    private const int TwoParts = 5_400_000, TwoBlobs = 26_000_000;

    private static readonly TimeSpan MaxOutage = TimeSpan.FromMinutes(2);

    private readonly AmazonS3Client _sdk;
    private readonly HttpClient _http;
    private readonly S3Signer _signer;
    private readonly Random[] _dice;
    private readonly ConcurrentDictionary<string, Value?[]> _possible = new();
    private readonly ConcurrentDictionary<string, int> _failures = new();
    private readonly ConcurrentBag<(string Key, string Version, Value Value)> _locked = [];
    private int _acknowledged;

    private ChangeLoad(Place place, Random dice)
    {
        (_sdk, _http) = (place.CreateSdk(), place.CreateHttpClient());
        _signer = new S3Signer(new Uri(place.Endpoint), Place.AccessKey, place.SecretKey, TimeProvider.System);
        _dice = [.. Enumerable.Range(0, Writers).Select(_ => new Random(dice.Next()))];
    }

    public int Acknowledged => Volatile.Read(ref _acknowledged);

    public static async Task<ChangeLoad> CreateAsync(Place place, Random dice)
    {
        ChangeLoad load = new(place, dice);
        await load._sdk.PutBucketAsync(new PutBucketRequest { BucketName = Bucket, ObjectLockEnabledForBucket = true });
        LifecycleRule rule = new()
        {
            Status = LifecycleRuleStatus.Enabled,
            Filter = new LifecycleFilter(),
            NoncurrentVersionExpiration = new LifecycleRuleNoncurrentVersionExpiration { NoncurrentDays = 1 },
            Expiration = new LifecycleRuleExpiration { ExpiredObjectDeleteMarker = true },
        };
        await load._sdk.PutLifecycleConfigurationAsync(Bucket, new LifecycleConfiguration { Rules = [rule] });
        return load;
    }

    /// <summary>Runs until the specified number of additional changes has been acknowledged.</summary>
    public Task RunAsync(int changes) => Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => Task.Run(async () =>
    {
        using PeriodicTimer retry = new(TimeSpan.FromMilliseconds(250));
        while (Interlocked.Decrement(ref changes) >= 0)
        {
            long start = Stopwatch.GetTimestamp();
            while (!await TryChangeAsync($"{writer}/{_dice[writer].Next(KeysPerWriter)}", _dice[writer]))
            {
                Assert.True(Stopwatch.GetElapsedTime(start) < MaxOutage, $"S3 does not come back: {this}");
                await retry.WaitForNextTickAsync();
            }

            Interlocked.Increment(ref _acknowledged);
        }
    })));

    /// <summary>Aborts all incomplete multipart uploads, which would otherwise keep their parts.</summary>
    public async Task AbortUploadsAsync()
    {
        foreach (MultipartUpload upload in (await _sdk.ListMultipartUploadsAsync(Bucket)).MultipartUploads ?? [])
            await _sdk.AbortMultipartUploadAsync(Bucket, upload.Key, upload.UploadId);
    }

    /// <summary>Waits until the lifecycle rule has deleted all old versions that are not locked.</summary>
    public async Task WaitForLifecycleAsync()
    {
        using CancellationTokenSource limit = new(MaxOutage);
        using PeriodicTimer look = new(TimeSpan.FromSeconds(2));
        while (await ListVersionsAsync().AnyAsync(async (version, _) => version.IsLatest != true
            && await FindReceiptAsync(version) is null))
            await look.WaitForNextTickAsync(limit.Token);
    }

    /// <summary>
    /// Reads every version whose lock was acknowledged. Returns the blobs of all locked versions, including unacknowledged ones, because a
    /// failed request may still have taken effect.
    /// </summary>
    public async Task<IReadOnlySet<string>> VerifyLocksAsync()
    {
        Dictionary<string, S3ReceiptBody> receipts = [];
        await foreach (S3ObjectVersion version in ListVersionsAsync())
        {
            if (await FindReceiptAsync(version) is { } receipt)
                receipts.Add(version.VersionId, receipt);
        }

        Assert.NotEmpty(_locked);
        foreach ((string key, string version, Value value) in _locked)
        {
            Assert.Contains(version, receipts.Keys);
            using HttpResponseMessage answer = await SendAsync(key, HttpVerb.GET, range: null, version);
            Assert.Equal(value.CreateBytes(), await answer.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync());
        }

        return receipts.Values.SelectMany(static receipt => receipt.Blobs.Concat(receipt.Records)).ToHashSet();
    }

    /// <summary>Verifies every key and the listing, and returns the pieces in which the objects are stored.</summary>
    public async Task<IReadOnlyCollection<Piece>> VerifyAsync()
    {
        ConcurrentBag<Piece> pieces = [];
        await Parallel.ForEachAsync(_possible.Keys, new ParallelOptions { MaxDegreeOfParallelism = Writers }, async (key, _) =>
        {
            if (await CheckAsync(key, HttpVerb.GET) is not { Size: > 0 } value)
                return;
            pieces.Add(await LocateAsync(key, offset: 0));
            if (value.Size >= TwoParts)
                pieces.Add(await LocateAsync(key, value.Size - 1));
        });
        Assert.Equal(
            _possible.Where(static key => key.Value is [not null]).Select(static key => key.Key).Order(StringComparer.Ordinal),
            await _sdk.Paginators.ListObjectsV2(new ListObjectsV2Request { BucketName = Bucket }).S3Objects
                .Select(static entry => entry.Key).ToListAsync());
        return pieces;
    }

    public override string ToString() => $"{Acknowledged} acknowledged, {_locked.Count} locked, failed: {string.Join(' ', _failures)}";

    public void Dispose()
    {
        _sdk.Dispose();
        _http.Dispose();
    }

    private async Task<bool> TryChangeAsync(string key, Random dice)
    {
        try
        {
            Value? current = _possible.ContainsKey(key) ? await CheckAsync(key, dice.Next(10) == 0 ? HttpVerb.GET : HttpVerb.HEAD) : null;
            Value? next = current is not null && dice.Next(3) == 0 ? null : Value.Draw(dice);
            _possible[key] = [current, next];
            await (next is null ? _sdk.DeleteObjectAsync(Bucket, key)
                : next.Size < TwoParts && dice.Next(50) == 0 ? StoreLockedAsync(key, next)
                : StoreAsync(key, next));
            _possible[key] = [next];
            return true;
        }
        catch (Exception ex) when (DescribeOutage(ex) is { } outage)
        {
            _failures.AddOrUpdate(outage, 1, static (_, count) => count + 1);
            return false;
        }
    }

    /// <summary>
    /// Describes a failure that a killed process can cause: a broken connection, a 502 from nginx, a 503 from S3 or an unfinished lock.
    /// Returns null for any other failure, which is a bug.
    /// </summary>
    private static string? DescribeOutage(Exception failure) =>
        ((int?)((failure as AmazonServiceException)?.StatusCode ?? (failure as HttpRequestException)?.StatusCode) ?? 0) switch
        {
            (502 or 503) and var status => $"{status}",
            403 when failure is AmazonServiceException { ErrorCode: "LockNotEnforced" } => "lock",
            0 when ConnectionFailure.IsBroken(failure.GetBaseException()) => "connection",
            _ => null,
        };

    private async Task StoreAsync(string key, Value value)
    {
        using TransferUtility transfer =
            new(_sdk, new TransferUtilityConfig { MinSizeBeforePartUpload = value.Size == TwoParts ? 1 : long.MaxValue });
        await transfer.UploadAsync(new TransferUtilityUploadRequest
        {
            BucketName = Bucket,
            Key = key,
            InputStream = new MemoryStream(value.CreateBytes()),
            Metadata = { [ValueHeader] = value.ToString() },
        });
    }

    private async Task StoreLockedAsync(string key, Value value)
    {
        PutObjectResponse stored = await _sdk.PutObjectAsync(new PutObjectRequest
        {
            BucketName = Bucket,
            Key = key,
            InputStream = new MemoryStream(value.CreateBytes()),
            Metadata = { [ValueHeader] = value.ToString() },
            ObjectLockMode = ObjectLockMode.Compliance,
            ObjectLockRetainUntilDate = DateTime.UtcNow.AddDays(1),
        });
        _locked.Add((key, stored.VersionId, value));
    }

    private IAsyncEnumerable<S3ObjectVersion> ListVersionsAsync() =>
        _sdk.Paginators.ListVersions(new ListVersionsRequest { BucketName = Bucket })
            .Versions.Where(static found => found.IsDeleteMarker != true);

    /// <summary>Returns a version's receipt, or null if the version is not locked or has just expired.</summary>
    private async Task<S3ReceiptBody?> FindReceiptAsync(S3ObjectVersion version)
    {
        using HttpRequestMessage request = _signer.CreateRequest(
            HttpMethod.Get, $"/{Bucket}/{version.Key}", new() { ["walrus-receipt"] = "", ["versionId"] = version.VersionId });
        using HttpResponseMessage answer = await _http.SendAsync(request);
        return answer.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.NotFound
            ? null
            : await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync(S3Json.Default.S3ReceiptBody);
    }

    /// <summary>
    /// Checks that a key has one of its possible values. Once a value has been read, it must persist like an acknowledged one.
    /// </summary>
    private async Task<Value?> CheckAsync(string key, HttpVerb verb)
    {
        using HttpResponseMessage answer = await SendAsync(key, verb, range: null);
        string? found = answer.StatusCode == HttpStatusCode.NotFound
            ? null
            : answer.EnsureSuccessStatusCode().Headers.GetValues(ValueHeader).Single();
        Value?[] matches = [.. _possible[key].Where(value => value?.ToString() == found)];
        Assert.True(
            matches.Length > 0, $"{key} holds '{found}', but may only hold '{string.Join("' or '", _possible[key].AsEnumerable())}'.");
        if (verb == HttpVerb.GET && matches[0] is { } expected)
            Assert.True(
                (await answer.Content.ReadAsByteArrayAsync()).SequenceEqual(expected.CreateBytes()),
                $"The bytes of {key} are not those of {expected}.");
        _possible[key] = matches;
        return matches[0];
    }

    private async Task<Piece> LocateAsync(string key, int offset)
    {
        using HttpResponseMessage answer = await SendAsync(key, HttpVerb.HEAD, new RangeHeaderValue(offset, offset));
        Assert.True(
            answer.EnsureSuccessStatusCode().Headers.TryGetValues("x-walrus-blob-id", out IEnumerable<string>? blob),
            $"{key} is still in the database.");
        return new Piece(
            blob.Single(), answer.Headers.TryGetValues("x-walrus-quilt-patch-id", out IEnumerable<string>? patch) ? patch.Single() : null);
    }

    // This uses a presigned URL, because the AWS SDK drops response headers that it does not recognize.
    private async Task<HttpResponseMessage> SendAsync(string key, HttpVerb verb, RangeHeaderValue? range, string? version = null)
    {
        string link = await _sdk.GetPreSignedURLAsync(new GetPreSignedUrlRequest
        {
            VersionId = version,
            BucketName = Bucket,
            Key = key,
            Verb = verb,
            Expires = DateTime.UtcNow.AddHours(1),
            Protocol = Enum.Parse<Amazon.S3.Protocol>(new Uri(_sdk.Config.ServiceURL).Scheme, ignoreCase: true),
        });
        using HttpRequestMessage request = new(HttpMethod.Parse(verb.ToString()), link) { Headers = { Range = range } };
        return await _http.SendAsync(request);
    }

    private sealed record Value(int Seed, int Size)
    {
        public static Value Draw(Random dice) => new(dice.Next(), dice.Next(1000) switch
        {
            < 1 => TwoBlobs,
            < 4 => TwoParts,
            < 60 => dice.Next(65_537, 400_000),
            _ => dice.Next(1 << dice.Next(6, 17)),
        });

        public byte[] CreateBytes()
        {
            byte[] bytes = new byte[Size];
            new Random(Seed).NextBytes(bytes);
            return bytes;
        }
    }
}
