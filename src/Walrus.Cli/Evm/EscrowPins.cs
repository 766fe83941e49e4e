using System.Security.Cryptography;
using System.Text;
using Walrus.Core.Files;
using Walrus.Evm.Abi;

namespace Walrus.Cli.Evm;

/// <summary>
/// Remembers the escrow that an account has last paid through a gateway, as an empty file, so that the gateway cannot send its money to
/// another one later. Checking a contract's code is not enough, because a modified constructor could have written any initial state.
/// </summary>
internal sealed class EscrowPins(EvmSession session, string folder)
{
    /// <summary>Finds the pins only by what the user has chosen, because a gateway can change anything that it reports.</summary>
    public static async Task<EscrowPins> OpenAsync(EvmSession session)
    {
        string gateway = session.Gateway.Http.BaseAddress!.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped);
        string key = $"{await session.Chain.GetIdAsync(session.Cancellation)} {session.Account} {gateway}";
        string name = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)));
        return new EscrowPins(session, Path.Combine(session.Console.FindDataFolder(), "walrus", "escrows", name));
    }

    public bool Contains(EvmAddress escrow) => List().Contains(escrow);

    /// <summary>Pins an escrow that is about to be paid, instead of any other. A named one can be paid without its pin.</summary>
    /// <exception cref="CommandFailedException">The gateway has chosen the escrow, and it cannot be pinned.</exception>
    public void Replace(EvmAddress escrow, bool isNamed)
    {
        if (TryReplace(escrow) is not { } problem)
            return;
        if (!isNamed)
            throw new CommandFailedException(problem, "Nothing was spent. Name the escrow with --escrow.");
        session.Console.Error.WriteLine($"Note: {problem}");
    }

    /// <summary>Accepts the gateway's escrow if it is pinned, or is the first. A pin without a contract counts for nothing.</summary>
    /// <exception cref="CommandFailedException">Another escrow is pinned.</exception>
    public async Task RequireAsync(EvmAddress offered)
    {
        EvmAddress[] pinned = [.. List()];
        if (pinned.Contains(offered))
            return;
        foreach (EvmAddress used in pinned)
        {
            if ((await session.Chain.GetCodeAsync(used, session.Cancellation)).Length > 0)
            {
                throw new CommandFailedException(
                    $"The gateway names the escrow {offered}, but this account has paid {used} through it.",
                    "Nothing was spent. Name the right one with --escrow, and take a new one only from a deployer whom you trust.");
            }
        }
    }

    private IEnumerable<EvmAddress> List()
    {
        foreach (string file in Directory.Exists(folder) ? Directory.GetFiles(folder) : [])
        {
            if (EvmAddress.TryParse(Path.GetFileName(file), out EvmAddress escrow))
                yield return escrow;
        }
    }

    /// <summary>Returns the reason if the pin cannot be written, or null.</summary>
    private string? TryReplace(EvmAddress escrow)
    {
        try
        {
            DurableFile.CreateFolder(folder);
            File.AppendAllText(Path.Combine(folder, $"{escrow}"), "");
            foreach (EvmAddress older in List().Where(pinned => pinned != escrow))
                File.Delete(Path.Combine(folder, $"{older}"));
            DurableFile.SyncFolder(folder);
            return null;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            return $"The escrow {escrow} cannot be pinned. {ex.Message}";
        }
    }
}
