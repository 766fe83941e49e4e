using Walrus.Client.Http;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Payments;

/// <summary>Thrown when a read cannot be paid for, or the gateway does not deliver the content.</summary>
internal class ReadPaymentException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>The gateway cannot be reached.</summary>
internal sealed class GatewayUnreachableException(Uri? gateway, Exception inner)
    : ReadPaymentException($"The gateway at {gateway} cannot be reached: {ConnectionFailure.Describe(inner)}", inner);

/// <summary>Thrown when the gateway refuses to serve a blob for a reason other than payment.</summary>
/// <param name="reason">The gateway's reason, or its HTTP status when it gives none.</param>
internal sealed class BlobRefusedException(BlobId blob, string reason)
    : ReadPaymentException($"The gateway refused to read blob {blob}: {reason}")
{
    /// <summary>The gateway's reason code, if any, such as <c>BLOB_NOT_FOUND</c>.</summary>
    public string? Code { get; init; }
}

/// <summary>The gateway refused a voucher.</summary>
/// <param name="reason">A ledger reason code, or a <see cref="PaymentReason"/>.</param>
/// <param name="message">The gateway's error message.</param>
internal sealed class VoucherRefusedException(string reason, string message) : ReadPaymentException($"{message} ({reason})")
{
    /// <summary>A ledger reason code, or a <see cref="PaymentReason"/>.</summary>
    public string Reason { get; } = reason;
}

/// <summary>Thrown when a read costs more than the payer's limit. No voucher beyond the limit was signed.</summary>
/// <param name="needed">The estimated cost of the read, in FROST.</param>
/// <param name="limit">The spending limit, in FROST.</param>
internal sealed class ReadTooDearException(BlobId blob, ulong needed, ulong limit)
    : ReadPaymentException($"Reading {blob} costs up to {HumanText.Wal(needed)}, and {HumanText.Wal(limit)} may be spent.")
{
    /// <summary>The estimated cost of the read, in FROST.</summary>
    public ulong Needed { get; } = needed;

    /// <summary>The spending limit, in FROST.</summary>
    public ulong Limit { get; } = limit;
}
