// The image starts in the root (see Image/Image.targets), but relative paths, such as the default data folder, belong in /app.
if (Environment.GetEnvironmentVariable("WALRUS_IMAGE") == "true" && Environment.CurrentDirectory == "/")
    Environment.CurrentDirectory = AppContext.BaseDirectory;
return await Walrus.Hosting.WalrusServer.RunAsync(args);
