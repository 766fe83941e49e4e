using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;

namespace Walrus.Gateway.Blobs.Renewing;

/// <summary>An account that pays for renewals.</summary>
/// <param name="Name">The display name of the feature that it pays for, such as "S3".</param>
/// <param name="Account">The account, which can pay for its own blob objects and for any shared blob.</param>
internal sealed record RenewalPayer(string Name, Ed25519Account Account)
{
    /// <summary>Whether shared blobs pay from their own funds instead. They are then extended as far as those funds allow.</summary>
    public bool UsesBlobFunds { get; init; }

    /// <summary>
    /// Whether a caller is waiting for these exact end epochs. If so, price spikes and high fees do not postpone renewals.
    /// </summary>
    public bool CannotWait { get; init; }
}

/// <summary>A blob that needs to be renewed.</summary>
/// <param name="Id">The id of one of the payer's blob objects, or of a shared blob.</param>
/// <param name="Until">The desired end epoch. It is capped at the last epoch for which storage can be bought.</param>
internal readonly record struct DueBlob(ObjectId Id, Epoch Until);

/// <summary>The result of renewing a set of blobs. Blobs that have expired or already last long enough are not counted.</summary>
/// <param name="Renewed">The number of blobs that were extended, by anyone. The new end epoch may be earlier than requested.</param>
/// <param name="Waiting">The number of blobs that have enough time left to wait for a lower price or fee.</param>
/// <param name="Failure">The reason why a blob could not be renewed, or null if there was no failure.</param>
internal sealed record RenewalResult(int Renewed, int Waiting, string? Failure)
{
    public static readonly RenewalResult None = new(Renewed: 0, Waiting: 0, Failure: null);

    /// <summary>The number of blobs that are waiting or have failed.</summary>
    public int StillDue { get; init; }

    /// <summary>The earliest end epoch among the blobs that are still due.</summary>
    public Epoch? EarliestEnd { get; init; }

    /// <summary>Combines this result with the result for a page of blobs that end later.</summary>
    public RenewalResult Plus(RenewalResult later) => new(Renewed + later.Renewed, Waiting + later.Waiting, Failure ?? later.Failure)
    {
        StillDue = StillDue + later.StillDue,
        EarliestEnd = EarliestEnd ?? later.EarliestEnd,
    };
}
