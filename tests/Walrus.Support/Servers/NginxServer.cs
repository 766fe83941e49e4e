namespace Walrus.Support.Servers;

/// <summary>
/// An nginx reverse proxy on loopback in front of a local server. When root starts it, its workers run as Debian's www-data user.
/// </summary>
public sealed class NginxServer : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("walrus-nginx-").FullName;
    private readonly int _port = FreePorts.Take();

    private NginxServer() { }

    /// <summary>Whether the proxy's connections belong to a different user than the test process.</summary>
    public static bool IsAnotherUser => Environment.UserName == "root";

    /// <summary>The URL on which the proxy listens.</summary>
    public Uri Url => new($"http://127.0.0.1:{_port}");

    private string Configuration => Path.Combine(_folder, "nginx.conf");

    /// <summary>Starts the proxy.</summary>
    /// <param name="server">The server to which requests are forwarded.</param>
    /// <param name="more">Optional directives for the <c>location</c> block.</param>
    public static async Task<NginxServer> StartAsync(Uri server, string more = "")
    {
        Needs.Check(Tool.Nginx);
        NginxServer nginx = new();
        await File.WriteAllTextAsync(nginx.Configuration, nginx.Configure(server, more));
        await nginx.RunAsync();
        return nginx;
    }

    public async ValueTask DisposeAsync()
    {
        await RunAsync("-s", "stop");
        Directory.Delete(_folder, recursive: true);
    }

    private Task<string> RunAsync(params string[] arguments) =>
        ServerProcess.RunAsync(
            ServerProcess.Find("nginx", "nginx", ["/usr/sbin"]), ["-c", Configuration, "-e", Path.Combine(_folder, "log"), .. arguments]);

    private string Configure(Uri server, string more) => $$"""
        {{(IsAnotherUser ? "user www-data;" : "")}}
        pid {{_folder}}/pid;
        error_log {{_folder}}/log;
        events {}
        http {
          access_log off;
          {{string.Join('\n', new[] { "client_body", "proxy", "fastcgi", "uwsgi", "scgi" }.Select(kind => $"{kind}_temp_path {_folder}/{kind};"))}}
          server {
            listen 127.0.0.1:{{_port}};
            location / {
              proxy_pass {{server.GetLeftPart(UriPartial.Authority)}};
              {{more}}
            }
          }
        }
        """;
}
