# The build context is a folder with one package atomix-server, as tools/package writes it.
FROM debian:12-slim
COPY atomix-server_*.deb /packages/
RUN apt-get update \
 && apt-get install -y --no-install-recommends /packages/*.deb \
 && rm -rf /packages /var/lib/apt/lists/*
USER 10001:10001
EXPOSE 7001 7080
ENTRYPOINT ["atomix"]
