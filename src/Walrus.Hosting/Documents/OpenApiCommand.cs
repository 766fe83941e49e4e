using System.CommandLine;
using Walrus.Gateway.Documents;
using Walrus.Node.Documents;
using Walrus.Runtime.Http.OpenApi;

namespace Walrus.Hosting.Documents;

/// <summary>
/// <c>openapi FOLDER</c> writes the server's OpenAPI documents to files for code generators. The build runs this command.
/// </summary>
internal static class OpenApiCommand
{
    private static readonly (string File, Func<ApiDocument> Describe)[] Documents =
        [("gateway.json", GatewayDocument.Create), ("storage-node.json", NodeDocument.Create)];

    public static Command Create()
    {
        Argument<DirectoryInfo> folder = new("folder") { Description = "The output folder." };
        Command command =
            new("openapi", "Writes the OpenAPI documents of gateway and storage node into a folder, and starts nothing.") { folder };
        command.SetAction((parsed, cancellationToken) => WriteAsync(parsed.GetRequiredValue(folder), cancellationToken));
        return command;
    }

    /// <returns>The exit code.</returns>
    private static async Task<int> WriteAsync(DirectoryInfo folder, CancellationToken cancellationToken)
    {
        try
        {
            folder.Create();
            foreach ((string file, Func<ApiDocument> describe) in Documents)
                await File.WriteAllBytesAsync(Path.Combine(folder.FullName, file), describe().ToUtf8(), cancellationToken);
            return 0;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync(ex.Message, CancellationToken.None);
            return 1;
        }
    }
}
