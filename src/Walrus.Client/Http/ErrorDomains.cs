namespace Walrus.Client.Http;

/// <summary>The names that identify the failing service in an error envelope.</summary>
internal static class ErrorDomains
{
    /// <summary>Aggregator and publisher.</summary>
    public const string Daemon = "daemon.walrus.space";

    /// <summary>Token validation in an authenticated publisher.</summary>
    public const string PublisherAuthentication = "auth.publisher.walrus.space";

    /// <summary>Storage nodes.</summary>
    public const string Storage = "storage.walrus.space";

    /// <summary>The ledger API.</summary>
    public const string Ledger = "ledger.walrus.cloud";

    /// <summary>Unexpected failures of any service.</summary>
    public const string Global = "global";
}
