using Walrus.Core.Identifiers;

namespace Walrus.Gateway.Publishing;

/// <summary>The epochs that were paid for ended before a quorum had confirmed.</summary>
internal sealed class LifetimeOverException(BlobId blob, Epoch end)
    : Exception($"the lifetime of blob {blob} ended with the begin of epoch {end}, before enough nodes had confirmed it; store it for more epochs");
