namespace Walrus.Hosting.Serving;

/// <summary>The arguments of a <c>walrus serve</c> command.</summary>
/// <param name="Disks">The disk paths as the operator typed them. If there are none, the saved paths are used.</param>
/// <param name="Options">The server options. Each key is an option's name without the leading dashes.</param>
internal sealed record ServeRequest(string[] Disks, IReadOnlyDictionary<string, string> Options)
{
    /// <summary>The value of <c>--self-signed</c>.</summary>
    public string? SelfSigned { get; init; }

    /// <summary>The names of the saved options to reset to their defaults.</summary>
    public string[] Forget { get; init; } = [];

    /// <summary>Whether the command is allowed to list fewer disks than the server had at its last start.</summary>
    public bool RemovesDisks { get; init; }
}
