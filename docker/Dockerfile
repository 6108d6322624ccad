# The server, its command line, and the scripts and paths of Kafka's images (docs/install/containers.md):
#     docker build -f docker/Dockerfile -t jackdaw .
# With BuildKit, which keeps what was compiled for the next build (before Docker 23: DOCKER_BUILDKIT=1). For another
# processor add --platform linux/arm64 or linux/amd64: no step runs a program of that platform, so it needs no emulator.

# Or an image with /usr/bin/jackdawd and the rest of `cmake --install`, which saves compiling.
ARG PROGRAMS=compiled

FROM --platform=$BUILDPLATFORM debian:bookworm-slim AS compiler
ARG TARGETARCH
WORKDIR /src
COPY dev ./
COPY docker/compile docker/
RUN docker/compile deps "$TARGETARCH"

FROM compiler AS build
ARG TARGETARCH
COPY . .
RUN --mount=type=cache,id=jackdaw-ccache,target=/ccache CCACHE_DIR=/ccache docker/compile programs "$TARGETARCH" /programs

FROM scratch AS compiled
COPY --from=build /programs /

FROM $PROGRAMS AS programs

FROM --platform=$BUILDPLATFORM debian:bookworm-slim AS assembly
ARG TARGETARCH
COPY docker/unpack-debian /
RUN /unpack-debian "$TARGETARCH" /image
COPY docker/add-jackdaw /
COPY docker/root /image
COPY --from=programs /usr /image/usr
RUN /add-jackdaw /image

FROM scratch
COPY --from=assembly /image /
USER 1000
ENV JACKDAW_CONTAINER=1
WORKDIR /var/lib/kafka
VOLUME /var/lib/kafka/data
EXPOSE 9092 9644 8081
HEALTHCHECK --interval=5s --timeout=5s --start-period=30s CMD ["/usr/lib/jackdaw/health"]
ENTRYPOINT ["/usr/lib/jackdaw/entrypoint"]
