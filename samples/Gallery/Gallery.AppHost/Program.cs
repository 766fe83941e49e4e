var builder = DistributedApplication.CreateBuilder(args);

// Small files normally wait a minute to be packed together. Here they go to the storage nodes at once.
var storage = builder.AddWalrus("storage").WithEnvironment("Walrus__S3Inline", "0");
var photos = storage.AddBucket("photos");

builder.AddProject<Projects.Gallery>("gallery")
    .WithReference(photos).WaitFor(photos)
    .WithEnvironment("Gallery__Gateway", storage.GetEndpoint("http"))
    .WithEnvironment("Gallery__Dashboard", storage.GetEndpoint("dashboard"))
    .WithEnvironment("Gallery__Examples", "examples")
    .WithHttpEndpoint().WithHttpHealthCheck("/")
    .OnResourceReady((gallery, _, _) => Console.Out.WriteLineAsync($"Open the gallery: {gallery.GetEndpoint("http").Url}"));

builder.Build().Run();
