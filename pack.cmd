@rem Builds the NuGet packages, or a whole release. "pack --help" lists the options.
@dotnet run --configuration Release --project "%~dp0build" -- %*
