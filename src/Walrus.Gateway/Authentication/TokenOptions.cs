namespace Walrus.Gateway.Authentication;

/// <summary>The requirements on the tokens that allow a store through a publisher.</summary>
public sealed record TokenOptions
{
    /// <summary>Checks signatures; null skips the check, because a proxy in front of the gateway has done it.</summary>
    public TokenKey? Key { get; init; }

    /// <summary>Seconds that must lie between <c>iat</c> and <c>exp</c>; 0: any number.</summary>
    public ulong ExpiringSeconds { get; init; }

    /// <summary>Whether epochs, receiver and announced size are compared with the token.</summary>
    public bool VerifiesUpload { get; init; }
}
