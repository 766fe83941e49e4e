# Stands in for postgres:17: the same user, variables and folders, with conda-forge's build.
FROM debian:stand-in
ENV PGDATA=/var/lib/postgresql/data PATH=/opt/postgres/bin:/usr/sbin:/usr/bin
COPY postgres /opt/postgres
COPY postgres.sh /usr/local/bin/
RUN useradd --system --uid 999 --user-group --home-dir /var/lib/postgresql postgres \
    && install -d -o postgres -g postgres -m 1777 /var/run/postgresql /var/lib/postgresql $PGDATA
VOLUME /var/lib/postgresql/data
STOPSIGNAL SIGINT
ENTRYPOINT ["/usr/local/bin/postgres.sh"]
