var builder = DistributedApplication.CreateBuilder(args);

// Small files normally wait up to five minutes to be packed together. Here they go to the storage nodes at once.
var storage = builder.AddWalrus("storage").WithEnvironment("Walrus__S3Inline", "0");
var photos = storage.AddBucket("photos");
var token = builder.AddParameter("event-token", new GenerateParameterDefault { Special = false }, secret: true);

var gallery = builder.AddProject<Projects.Gallery>("gallery")
    .WithReference(photos).WaitFor(photos)
    .WithEnvironment("Gallery__Gateway", storage.GetEndpoint("http"))
    .WithEnvironment("Gallery__Dashboard", storage.GetEndpoint("dashboard"))
    .WithEnvironment("Gallery__Examples", "examples")
    .WithEnvironment("Gallery__EventToken", token)
    .WithHttpEndpoint().WithHttpHealthCheck("/")
    .OnResourceReady((ready, _, stopping) => Console.Out.WriteLineAsync($"Open the gallery: {ready.GetEndpoint("http").Url}", stopping));

// The gallery deletes a photo's thumbnail when it learns that the photo is gone.
photos.WithWebhook(gallery.GetEndpoint("http"), "/events", token);

builder.Build().Run();
