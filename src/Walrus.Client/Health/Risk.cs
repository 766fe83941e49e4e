namespace Walrus.Client.Health;

/// <summary>What a problem means for the stored data. A later value is worse.</summary>
internal enum Risk
{
    /// <summary>The data is safe, and requests are served.</summary>
    None,

    /// <summary>The problem belongs to another release.</summary>
    Unknown,

    /// <summary>The data is safe, but some requests fail or wait.</summary>
    FailsRequests,

    /// <summary>The data is intact, but something that protects it does not work.</summary>
    WeakensProtection,

    /// <summary>Data is lost, or will be unless somebody acts.</summary>
    LosesData,
}

internal static class RiskWords
{
    /// <summary>Returns a sentence that says whether data is in danger.</summary>
    public static string Describe(this Risk risk) => risk switch
    {
        Risk.None => "No data is in danger.",
        Risk.FailsRequests => "No data is in danger, but requests may fail.",
        Risk.WeakensProtection => "Data has less protection, so a further failure may put it in danger.",
        Risk.LosesData => "Data is lost or in danger.",
        _ => "This release cannot tell whether data is in danger.",
    };
}
