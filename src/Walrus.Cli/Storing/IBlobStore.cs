using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Cli.Tokens;
using Walrus.Client.Storing;
using Walrus.Core.Encoding;

namespace Walrus.Cli.Storing;

/// <summary>A method of storing blobs on the network.</summary>
internal interface IBlobStore : IDisposable
{
    /// <summary>The payer as shown to the user.</summary>
    string Payer { get; }

    /// <summary>Stores one blob, with progress on a terminal.</summary>
    Task<StoreReceipt> StoreAsync(IBlobSource source, string label, StoreOrder order, CancellationToken cancellationToken);
}

/// <summary>Stores through a gateway, with progress on a terminal.</summary>
internal sealed class GatewayStore(Gateway gateway, UploadTokens tokens, CommandConsole console) : IBlobStore
{
    /// <inheritdoc/>
    public string Payer => "the gateway";

    /// <inheritdoc/>
    public async Task<StoreReceipt> StoreAsync(IBlobSource source, string label, StoreOrder order, CancellationToken cancellationToken)
    {
        using ProgressLine? progress = ProgressLine.StartUpload(console, label, source.Length);
        // Do not retry, because the user has only one token for each file. Running the command again reuses any paid registration.
        using WalrusClient walrus =
            new(gateway.Uploads, new() { MaxAttempts = 1, UploadTokens = tokens.Next, Progress = new UploadProgress(progress) });
        return await walrus.PublishAsync(source, order, key: null, cancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // There is nothing to dispose, because the command owns the connection.
    }

    private sealed class UploadProgress(ProgressLine? line) : IProgress<TransferProgress>
    {
        public void Report(TransferProgress value) => line?.Report(value.Bytes);
    }
}
