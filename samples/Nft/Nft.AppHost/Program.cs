var builder = DistributedApplication.CreateBuilder(args);

var storage = builder.AddWalrus("storage");
var chain = storage.AddAnvil("chain");

builder.AddExecutable("web", "node", "..", "bin/server.js")
    .WithReference(storage).WithReference(chain).WaitFor(chain)
    .WithHttpEndpoint(env: "PORT", isProxied: false).WithHttpHealthCheck("/settings.json")
    .OnResourceReady((web, _, stopping) => Console.Out.WriteLineAsync($"Open the collection: {web.GetEndpoint("http").Url}", stopping));

builder.Build().Run();
