using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;

namespace Walrus.Gateway.Blobs.Renewing;

/// <summary>Who pays for renewals.</summary>
/// <param name="Name">What it pays for, as the outlook shows it, such as "S3".</param>
/// <param name="Account">Pays for its own blob objects, and for any shared blob.</param>
internal sealed record RenewalPayer(string Name, Ed25519Account Account)
{
    /// <summary>Whether shared blobs pay from their own funds instead. They are then extended as far as the funds reach.</summary>
    public bool UsesBlobFunds { get; init; }

    /// <summary>Whether a caller is waiting for exactly these ends, so that neither a price spike nor high fees postpone them.</summary>
    public bool CannotWait { get; init; }
}

/// <summary>A blob that should last longer.</summary>
/// <param name="Id">A blob object of the payer, or a shared blob.</param>
/// <param name="Until">The end that it should have. It gets no more than the network sells ahead.</param>
internal readonly record struct DueBlob(ObjectId Id, Epoch Until);

/// <summary>What became of the blobs that were due. Those that have ended, or last long enough already, are not counted.</summary>
/// <param name="Renewed">How many have a later end now, whoever extended them. It may be earlier than was asked for.</param>
/// <param name="Waiting">How many wait for a lower price or fee, and have the time for that.</param>
/// <param name="Failure">Why a blob could not be renewed; null if there is none.</param>
internal sealed record RenewalResult(int Renewed, int Waiting, string? Failure)
{
    public static readonly RenewalResult None = new(Renewed: 0, Waiting: 0, Failure: null);

    /// <summary>How many wait or have failed.</summary>
    public int StillDue { get; init; }

    /// <summary>The earliest end among those.</summary>
    public Epoch? EarliestEnd { get; init; }

    /// <summary>Adds the result for blobs that end later.</summary>
    public RenewalResult Plus(RenewalResult later) => new(Renewed + later.Renewed, Waiting + later.Waiting, Failure ?? later.Failure)
    {
        StillDue = StillDue + later.StillDue,
        EarliestEnd = EarliestEnd ?? later.EarliestEnd,
    };
}
