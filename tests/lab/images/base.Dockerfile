# Stands in for ASP.NET Core's image: the same user, variables and folders, with Debian and this machine's runtime.
FROM debian:stand-in
ENV APP_UID=1654 ASPNETCORE_HTTP_PORTS=8080 DOTNET_RUNNING_IN_CONTAINER=true
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
COPY . /usr/share/dotnet
RUN groupadd --gid $APP_UID app \
    && useradd --no-log-init --uid $APP_UID --gid $APP_UID --create-home app \
    && chmod 750 /home/app \
    && ln -s /usr/share/dotnet/dotnet /usr/bin/dotnet
CMD ["/bin/bash"]
