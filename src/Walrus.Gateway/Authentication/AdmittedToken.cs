using Walrus.Gateway.Http;
using Walrus.Gateway.Publishing;

namespace Walrus.Gateway.Authentication;

/// <summary>A token that is in use for one store. Disposing gives it back, unless the store was allowed and the token is spent.</summary>
internal sealed class AdmittedToken(UploadToken token, bool verifiesUpload, UsedTokens used) : IDisposable
{
    private bool _isSpent;

    /// <summary>Requires that the token allows what was asked for, before the body is sent.</summary>
    /// <exception cref="RefusalException">It does not.</exception>
    public void RequireRequest(StoreRequest request)
    {
        if (!verifiesUpload)
            return;
        if ((token.Epochs ?? request.Epochs) != request.Epochs || request.Epochs > (token.MaxEpochs ?? request.Epochs))
            throw Refusals.Token("INVALID_EPOCHS", $"the token does not allow {request.Epochs} epochs");
        if (token.Receiver is { } receiver && request.Receiver != receiver)
            throw Refusals.Token("INVALID_SEND_OBJECT_TO", $"the token is for stores with send_object_to={receiver}");
    }

    /// <summary>Requires that the token allows so many bytes, if their number is announced and compared.</summary>
    /// <exception cref="RefusalException">It does not.</exception>
    public void RequireAnnounced(long? bytes)
    {
        if (verifiesUpload && bytes is { } announced)
            RequireSize(announced);
    }

    /// <summary>Spends the token on a store of so many bytes.</summary>
    /// <exception cref="RefusalException">It does not allow them.</exception>
    public void Spend(long bytes)
    {
        RequireSize(bytes);
        _isSpent = true;
    }

    public void Dispose()
    {
        if (!_isSpent)
            used.GiveBack(token.Id);
    }

    private void RequireSize(long bytes)
    {
        if ((token.Size ?? (ulong)bytes) != (ulong)bytes || (ulong)bytes > (token.MaxSize ?? (ulong)bytes))
            throw Refusals.Token("INVALID_SIZE", $"the token does not allow {bytes} bytes");
    }
}
