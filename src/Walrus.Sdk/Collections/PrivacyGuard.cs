using Walrus.Client.Collections;
using Walrus.Core.Identifiers;

namespace Walrus.Sdk;

/// <summary>Keeps a publisher who has forgotten the key from making a private collection public (collections 7).</summary>
internal static class PrivacyGuard
{
    /// <exception cref="WalrusException">An earlier version is private, or cannot be read now and may be private.</exception>
    public static async Task RequireNonePrivateAsync(
        ClientDependencies parts, PublishOptions options, PublishState state, CancellationToken cancellationToken)
    {
        if (state.IsPrivate)
            throw Refuse(WalrusError.Refused, "This folder was last published as a private collection.");

        // The state file shows that its own collection is public.
        BlobId?[] earlier = [options.Previous, options.Replaces];
        foreach (BlobId id in earlier.Except([state.Collection]).OfType<BlobId>())
        {
            if (await IsPrivateAsync(parts, id, cancellationToken).ConfigureAwait(false))
                throw RefuseAfter(id);
        }

        if (options.IsOfPrivateFolder)
            throw Refuse(WalrusError.Refused, "This folder was published or downloaded as a private collection.");
    }

    public static WalrusException RefuseAfter(BlobId earlier) => Refuse(WalrusError.Refused, $"The earlier version {earlier} is private.");

    private static async Task<bool> IsPrivateAsync(ClientDependencies parts, BlobId id, CancellationToken cancellationToken)
    {
        try
        {
            return (await new ChunkSource(parts).OpenAsync(id, cancellationToken).ConfigureAwait(false)).Root.IsPrivate;
        }
        catch (WalrusException ex) when (IsGone(ex))
        {
            // Publishing goes on, and warns that it cannot use this version.
            return false;
        }
        catch (WalrusException ex)
        {
            throw Refuse(ex.Error, $"The earlier version {id} may be private, and cannot be read now: {ex.Message.TrimEnd('.')}.");
        }
    }

    /// <summary>Missing slivers do not count, because nodes that are down for a minute look the same.</summary>
    private static bool IsGone(WalrusException failure) => failure is { Error: WalrusError.NotFound } or { IsBlocked: true }
        or { InnerException: InvalidManifestException { IsOfLaterVersion: false } };

    private static WalrusException Refuse(WalrusError error, string cause)
    {
        string message = $"{cause} Nothing was stored: give the encryption key, or say that this version is public.";
        return new WalrusException(error, message, new PrivateCollectionException(message));
    }
}
