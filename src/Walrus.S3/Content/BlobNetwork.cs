using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Client.Quilts;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Quilts;
using Walrus.Gateway;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Publishing;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Objects;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>Frees space when the network has none left. Maintenance does this, since it knows which blobs may go.</summary>
internal interface ISpaceReclaimer
{
    /// <summary>Returns false if there is nothing left to free.</summary>
    Task<bool> ReclaimAsync(bool forSnapshot, CancellationToken cancellationToken);
}

/// <summary>Stores and reads the blobs of S3, with a publisher and an aggregator of its own.</summary>
internal sealed class BlobNetwork
{
    /// <summary>A blob that nothing names stays this long, for the reads and uploads that are under way.</summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(30);

    // Other stores may take the space that was freed for this one.
    private const int MaxAttempts = 8;

    // A file in a quilt starts with a header and its name.
    private const int NameLength = 12, FileOverhead = 32;

    private readonly BlobAccount _account;
    private readonly RedStuffParameters _parameters;
    private readonly Blocklist? _blocked;
    private readonly Lazy<Publisher> _publisher, _serialPublisher;
    private readonly Lazy<Aggregator> _aggregator;
    private readonly Lazy<ISpaceReclaimer> _reclaimer;
    private readonly StoreRequest _request;
    private long _refusedBytes;

    public BlobNetwork(
        IServiceProvider services, S3Options options, BlobAccount account, SpareSpace spare, LedgerFounding founding,
        ILogger<Blocklist> logger)
    {
        (_account, _parameters) = (account, new RedStuffParameters(founding.Genesis.Shards));
        GatewayOptions gateway = new(options.Gateway)
        {
            Account = options.Key.Account,
            SpoolFolder = options.SpoolFolder,
            Development = null,
            BurnsAfterStore = false,
            Reading = options.Gateway.Reading with { MaxBlobSize = null },
        };
        _blocked = gateway.Reading.Blocklist is { } file ? new Blocklist(file, logger) : null;
        StoreResources resources = services.GetRequiredService<StoreResources>();
        _publisher = new(() => GatewayApi.CreatePublisher(services, gateway, resources, _blocked));
        _serialPublisher = new(
            () => GatewayApi.CreatePublisher(services, gateway, resources with { Uploader = resources.SerialUploader }, _blocked));
        _reclaimer = new(services.GetRequiredService<ISpaceReclaimer>);
        _request = new StoreRequest
        {
            Epochs = account.MaxEpochs,
            Permanent = false,
            Receiver = null,
            Share = false,
            Force = true,
            ReuseResources = false,
            Space = spare,
        };
        _aggregator = new(() => GatewayApi.CreateAggregator(services, gateway, _blocked));

        // Small blobs need less memory, and less decoding when nodes are gone. This size keeps their metadata near 5 % of their cost.
        long frames = Math.Clamp(20 * MetadataCost, 24 << 20, 256 << 20) / FrameCipher.FrameBytes;
        ExtentBytes = Math.Min(frames, _parameters.MaxBlobSize / FrameCipher.SealedFrameBytes) * FrameCipher.FrameBytes;
    }

    /// <summary>The most plain bytes in one blob.</summary>
    public long ExtentBytes { get; }

    /// <summary>One column of a quilt holds its index.</summary>
    public int FilesPerQuilt => _parameters.SecondarySymbols - 1;

    /// <summary>Whether a store was refused for lack of space, and would be again.</summary>
    public bool LacksSpace => Volatile.Read(ref _refusedBytes) is > 0 and var bytes && !_account.HasSpaceFor(bytes);

    // A blob's metadata cost as much as this many bytes of content, which the code expands 4.5 times.
    private long MetadataCost => _parameters.EncodedLength(0) * 2 / 9;

    /// <summary>The storage units that a body of this length needs.</summary>
    public long UnitsFor(long length) => length / ExtentBytes * UnitsOfBlob(ExtentBytes) + UnitsOfBlob(length % ExtentBytes);

    /// <summary>Cuts files into groups, in their order, each of which makes a quilt with little padding.</summary>
    public IEnumerable<List<T>> GroupIntoQuilts<T>(IEnumerable<T> files, Func<T, long> lengthOf)
    {
        List<T> group = [];
        foreach (T file in files)
        {
            if (group.Count > 0 && !FitsOneQuilt([.. group.Append(file).Select(member => lengthOf(member) + FileOverhead)]))
            {
                yield return group;
                group = [];
            }

            group.Add(file);
        }

        if (group.Count > 0)
            yield return group;
    }

    /// <summary>Stores one file as a blob, or several as a quilt, for the longest lifetime. Returns when it is certified.</summary>
    public async Task<Placement[]> StoreAsync(IReadOnlyList<IBlobSource> files, CancellationToken cancellationToken)
    {
        QuiltInput[] inputs = [.. files.Select(static file => new QuiltInput(RandomNumberGenerator.GetHexString(NameLength), file))];
        Quilt? quilt = files.Count > 1 ? Quilt.Build(_parameters, inputs) : null;
        BlobObject blob = await PublishAsync(_publisher.Value, quilt ?? files[0], isSnapshot: false, cancellationToken);
        long bytes = files.Sum(static file => file.Length);
        return [.. inputs.Select(input => Place(blob, bytes, quilt?.Index.Find(input.Identifier)!.Columns))];
    }

    /// <summary>Stores a blob that another will follow, and frees its slivers first.</summary>
    public async Task<Placement> StoreInSeriesAsync(IBlobSource blob, CancellationToken cancellationToken) =>
        Place(await PublishAsync(_serialPublisher.Value, blob, isSnapshot: false, cancellationToken), blob.Length);

    public async Task<Placement> StoreSnapshotAsync(IBlobSource blob, CancellationToken cancellationToken) =>
        Place(await PublishAsync(_publisher.Value, blob, isSnapshot: true, cancellationToken), blob.Length);

    /// <summary>Describes a blob whose files have so many bytes in all, or one of these files.</summary>
    public static Placement Place(BlobObject blob, long bytes, QuiltColumns? columns = null) => new(
        new BlobLocation(blob.BlobId, blob.Id, columns, blob.End.Value), RedStuffParameters.StorageUnits((long)blob.Storage.Size), bytes);

    /// <summary>Copies a range of a blob, or of a file in a quilt. Every byte is verified first.</summary>
    public async Task ReadAsync(BlobLocation location, ByteRange range, bool isWhole, ByteSink sink, CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = await _aggregator.Value.FindAsync(location.Blob, cancellationToken);
        await using SinkStream destination = new(sink);
        if (location.Columns is { } columns)
        {
            using QuiltFileRead file = await _aggregator.Value.OpenFileAsync(metadata, columns, isPart: !isWhole, cancellationToken);
            if (!isWhole)
                await file.SelectAsync(range, cancellationToken);
            await file.CopyToAsync(destination, cancellationToken);
        }
        else
        {
            await using BlobRead blob = await _aggregator.Value.OpenAsync(metadata, range, ConsistencyCheck.Default, cancellationToken);
            await blob.CopyToAsync(destination, cancellationToken);
        }
    }

    public bool IsBlocked(BlobId blob) => _blocked?.Contains(blob) == true || _account.IsDenied(blob);

    private async Task<BlobObject> PublishAsync(
        Publisher publisher, IBlobSource source, bool isSnapshot, CancellationToken cancellationToken)
    {
        await _account.RequireFundsAsync(_account.CostOfStoring(UnitsOfBlob(source.Length)), "that is the cost of this store");
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                PublishOutcome outcome = await publisher.StoreAsync(source, _request, publisher.Now(), cancellationToken);
                return (outcome is PublishOutcome.NewlyCreated created ? _account.Find(created.Blob.Id) : null)
                    ?? throw S3Exception.SlowDown($"The ledger does not have the new blob {outcome.BlobId}.");
            }
            catch (LedgerRefusedException full) when (full.Reason == Reason.EStorageExceeded)
            {
                long bytes = _parameters.EncodedLength(source.Length);
                bool retries = attempt < MaxAttempts && await MakeSpaceAsync(bytes, isSnapshot, cancellationToken);
                Volatile.Write(ref _refusedBytes, retries ? 0 : bytes);
                if (!retries)
                    throw S3Exception.QuotaExceeded("The network has no free space left.");
            }
        }
    }

    private async Task<bool> MakeSpaceAsync(long bytes, bool forSnapshot, CancellationToken cancellationToken)
    {
        bool hasFreed = false;
        while (!_account.HasSpaceFor(bytes) && await _reclaimer.Value.ReclaimAsync(forSnapshot, cancellationToken))
            hasFreed = true;
        return hasFreed || _account.HasSpaceFor(bytes);
    }

    private long UnitsOfBlob(long length) => RedStuffParameters.StorageUnits(_parameters.EncodedLength(length));

    /// <summary>Columns are equally long and no two files share one, so a large file among small ones would blow the quilt up.</summary>
    private bool FitsOneQuilt(long[] lengths)
    {
        long column = Math.Min(2 * lengths.Sum() + MetadataCost, ExtentBytes) / _parameters.SecondarySymbols;
        return lengths.Sum(length => (length + column - 1) / column) <= FilesPerQuilt;
    }

    private sealed class SinkStream(ByteSink sink) : Stream
    {
        public override bool CanRead => false;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) => sink(buffer);

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override void Flush() { }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}
