# The server and its command line: docker build -f docker/Dockerfile -t jackdaw .
# With BuildKit, which keeps what was compiled for the next build (before Docker 23: DOCKER_BUILDKIT=1).
FROM debian:bookworm-slim AS build
WORKDIR /src
COPY dev ./
RUN ./dev deps build
COPY . .
RUN --mount=type=cache,id=jackdaw-ccache,target=/ccache \
    CCACHE_DIR=/ccache ./dev build release jackdawd jackdaw && strip build/release/bin/jackdawd build/release/bin/jackdaw

FROM debian:bookworm-slim
# Volumes that are mounted here, as compose files for Kafka's images do it, belong to the same user as there.
RUN apt-get update \
    && apt-get install -y --no-install-recommends \
      libfmt9 libisal2 liblz4-1 libsnappy1v5 libspdlog1.10 libssl3 libzstd1 zlib1g \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt /var/log/* \
    && useradd --uid 1000 --no-create-home --home-dir /var/lib/kafka --shell /usr/sbin/nologin jackdaw \
    && install -d -o jackdaw -g jackdaw /var/lib/kafka /var/lib/kafka/data
COPY LICENSE /usr/share/doc/jackdaw/copyright
COPY --from=build /src/build/release/bin/jackdawd /src/build/release/bin/jackdaw /usr/bin/
# Fails when a library is missing above.
RUN jackdawd --version && jackdaw --version
USER jackdaw
# What the server needs to be told comes by variables (KAFKA_NODE_ID, KAFKA_LISTENERS, CLUSTER_ID ...) or a file that is
# mounted: as /mnt/shared/config/server.properties, or named as the command. Without either it is a single node on
# localhost:9092. Data is in ./data.
ENV JACKDAW_CONTAINER=1
WORKDIR /var/lib/kafka
VOLUME /var/lib/kafka/data
EXPOSE 9092 9644 8081
HEALTHCHECK --interval=5s --timeout=5s --start-period=30s CMD ["jackdaw", "--timeout", "4s", "health"]
ENTRYPOINT ["jackdawd"]
