using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Options;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;

namespace Walrus.Hosting.Recovery.Keys;

/// <summary>
/// Splits the server's keys into shares, and stores one share on each device. Any two shares of the same generation can recover the keys. A
/// new generation is created at each start, and whenever the disks or the keys change. This prevents anyone from combining a discarded or
/// cloned disk's share with a newer share. The old generation is erased only after every working disk has the new one. A server that lists
/// only one disk writes a share that needs no other.
/// </summary>
internal sealed class KeyShares(
    ServerOptions options, RecoveryDisks disks, RecoveryLimits limits, LedgerFounding founding, NetworkClock clock) : IJob
{
    private readonly string _network = NetworkId.Of(founding.Genesis).ToString();
    private ShareHolder[] _holders = [];
    private volatile Generation? _current;

    private sealed record Generation(string Id, KeyFiles Files, ShareHolder[] Members);

    public JobOptions Options { get; } = new("recovery_keys")
    {
        NeedsLedger = false,
        StartsAtOnce = true,
        MaxBackoffPeriods = 1,
        Problem = new Problem(Problems.RecoveryKeysFailing) { Grace = limits.Alarm },
    };

    public TimeSpan Period => TimeSpan.FromSeconds(2);

    /// <summary>The number of working devices that hold a share of the current generation.</summary>
    public int Count => _current is { } current ? current.Members.Count(member => member.IsSound && member.Holds(current.Id)) : 0;

    /// <summary>Whether the working devices can recover the keys.</summary>
    public bool AreEnough => Count >= Needed;

    // This depends on the listed disks and not on the working ones, so that a failure never leaves a disk that reveals the keys.
    private int Needed => disks.Devices == 1 ? 1 : RecoveryBody.SharesNeeded;

    private IEnumerable<KeyShare> AllShares => _holders.SelectMany(static holder => holder.Shares);

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        _holders = Array.ConvertAll(disks.List(), disk => Array.Find(_holders, holder => holder.Disk == disk) ?? CreateHolder(disk));
        await Task.WhenAll(_holders.Select(static holder => holder.RefreshAsync())).WaitAsync(cancellationToken);

        RememberChoice();
        bool isOn = options.KeepsKeysOnDisks;
        if (!isOn || await RenewAsync(cancellationToken))
            await Task.WhenAll(_holders.Select(holder => holder.EraseAllButAsync(_current?.Id))).WaitAsync(cancellationToken);

        string? failure = DescribeFailure(isOn);
        return !isOn && failure is null ? StepResult.Finished : StepResult.FailedIf(failure);
    }

    /// <summary>Records <c>--keys-on-disks false</c>, so that a start that omits the option does not write the keys again.</summary>
    private void RememberChoice()
    {
        if (options.KeysOnDisks == true)
            options.Data!.NoKeysOnDisks.Clear();
        if (options.KeysOnDisks == false)
            options.Data!.NoKeysOnDisks.Set();
    }

    private ShareHolder CreateHolder(RecoveryDisk disk) => new(disk, _network, limits, options.Hardware.HangTimeout, clock.Underlying);

    /// <summary>
    /// Writes a new generation of key shares if one is needed. Returns true if every working device has a share of the current generation.
    /// </summary>
    private async Task<bool> RenewAsync(CancellationToken cancellationToken)
    {
        IEnumerable<ShareHolder> usable = _holders.Where(static holder => holder is { IsSound: true, Disk.IsEligible: true });
        ShareHolder[] members = [.. usable.DistinctBy(static holder => holder.Disk.Device).Take(SecretSharing.MaxShares)];
        if (members.Length < Needed)
            return false;

        KeyFiles files = CollectFiles();
        bool hasSameDisks = Count == members.Length && _current!.Members.SequenceEqual(members);
        if (hasSameDisks && _current!.Files.HasSameFiles(files))
            return true;

        long number = AllShares.Select(static share => share.Number).DefaultIfEmpty().Max() + 1;
        KeyShare[] shares = KeyShare.CreateGeneration(_network, number, files, members.Length);
        IEnumerable<Task<bool>> writes = members.Zip(shares, static (member, share) => member.TryAddAsync(share));
        if ((await Task.WhenAll(writes).WaitAsync(cancellationToken)).Contains(false))
            return false;
        _current = new Generation(shares[0].Generation, files, members);
        return true;
    }

    /// <summary>Returns the key files to split into new shares.</summary>
    private KeyFiles CollectFiles()
    {
        KeyFiles files = KeyFiles.Read(options.KeysFolder);

        // Include the key files that were saved on the disks earlier. If a file was deleted from the keys folder, this may be its only
        // copy.
        files.AddOlder(_current?.Files ?? []);
        files.AddOlder(KeyShare.Combine(AllShares.Where(share => share.Generation != _current?.Id)));
        return files;
    }

    private string? DescribeFailure(bool isOn)
    {
        if (Array.Find(_holders, static holder => holder is { Failure: not null, Disk.Works: true }) is { } failing)
            return $"The share of the keys on {failing.Disk.Name} cannot be kept up to date. {failing.Failure}";
        return isOn && disks.AreEnough && !AreEnough
            ? "Too few working disks have a share of the keys. Replace the failed disks, and take a backup."
            : null;
    }
}
