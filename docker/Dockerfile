# The server, the CLI, and the scripts and paths of the common Kafka images (docs/install/containers.md).
# Build it with docker/build-image, which passes the version and the commit. A plain `docker build` also works, but leaves
# the commit and both labels "unknown". BuildKit is required. With --platform linux/arm64 or linux/amd64 the programs are
# cross-compiled; no step needs an emulator.

# To skip compilation, set this to an image that has the output of `cmake --install` under /usr.
ARG PROGRAMS=compiled

FROM --platform=$BUILDPLATFORM debian:bookworm-slim AS compiler
ARG TARGETARCH
WORKDIR /src
COPY dev ./
COPY tools/toolchain.sh tools/
COPY docker/compile docker/
RUN docker/compile deps "$TARGETARCH"

FROM compiler AS build
ARG TARGETARCH
ARG JACKDAW_COMMIT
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
ARG JACKDAW_VERSION=unknown
ARG JACKDAW_COMMIT=unknown
LABEL org.opencontainers.image.title=Jackdaw \
      org.opencontainers.image.version=$JACKDAW_VERSION \
      org.opencontainers.image.revision=$JACKDAW_COMMIT
USER 1000
ENV JACKDAW_CONTAINER=1
WORKDIR /
VOLUME /var/lib/kafka/data
EXPOSE 9092 9644 8081
HEALTHCHECK --interval=5s --timeout=5s --start-period=30s CMD ["/usr/lib/jackdaw/health"]
ENTRYPOINT ["/usr/lib/jackdaw/entrypoint"]
