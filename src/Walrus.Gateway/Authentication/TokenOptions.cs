namespace Walrus.Gateway.Authentication;

/// <summary>Options for validating the tokens that authorize uploads through a publisher.</summary>
internal sealed record TokenOptions
{
    /// <summary>The key that verifies signatures, or null to skip verification because a proxy in front of the gateway does it.</summary>
    public TokenKey? Key { get; init; }

    /// <summary>The required number of seconds between <c>iat</c> and <c>exp</c>, or 0 to accept any lifetime.</summary>
    public ulong ExpiringSeconds { get; init; }
}
