FROM mcr.microsoft.com/dotnet/aspnet:11.0
# A new volume takes the owner of the folder that it is mounted on.
RUN install -d -o 1654 -g 1654 /data
COPY --chown=1654:1654 . /app
USER 1654
VOLUME /data
EXPOSE 31415 31416 31417
ENTRYPOINT ["dotnet", "/app/Walrus.Server.dll"]
