# Builds both images from the sources; see docs/packages.md.
#
#   docker build .                    the drop-in image, which stands in for Redis
#   docker build --target server .    the standard image
#
# packaging/build does the work of the first stage on its own machine, and then builds the others.
# Docker's classic builder must understand every line.

# A Debian or Ubuntu that has a package of JDK 25. The images get their libraries from its archive.
ARG BASE=docker.io/library/debian:13-slim

FROM ${BASE} AS build
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
    ca-certificates maven openjdk-25-jdk-headless
COPY build/install-maven /
RUN /install-maven /opt/maven
ENV PATH=/opt/maven/bin:$PATH
COPY . /source
# The lists of a cached layer may name packages that have left the archive.
RUN apt-get update && PACKAGES=/images /source/packaging/build image-files

FROM scratch AS server
COPY --from=build /images/server/root /
# A new volume takes over the owner of the directory in the image.
COPY --chown=10001:10001 --from=build /images/server/empty /data
COPY --chown=10001:10001 --from=build /images/server/empty /backups
USER 10001:10001
WORKDIR /data
ENV PATH=/opt/bellwether/bin:/usr/bin:/bin LC_ALL=C.UTF-8 BELLWETHER_DIR=/data \
    MALLOC_ARENA_MAX=2 MALLOC_MMAP_THRESHOLD_=262144
RUN /opt/bellwether/lib/self-test
VOLUME /data
EXPOSE 7401 7501 6401 2379
STOPSIGNAL SIGTERM
LABEL org.opencontainers.image.title=Bellwether org.opencontainers.image.licenses=Apache-2.0
# Half of the container's memory is for the heap, and RocksDB gets most of the rest.
# $JDK_JAVA_OPTIONS can set another size.
ENTRYPOINT ["/opt/bellwether/lib/runtime/bin/java", "@/opt/bellwether/lib/node.flags", \
    "-XX:MaxRAMPercentage=50", "-XX:AOTCache=/opt/bellwether/lib/bell.aot", \
    "-jar", "/opt/bellwether/lib/bell.jar"]
CMD ["serve"]

FROM scratch AS drop-in
COPY --from=build /images/drop-in/root /
WORKDIR /data
ENV PATH=/usr/local/bin:/opt/bellwether/bin:/usr/bin:/bin LC_ALL=C.UTF-8 \
    BELLWETHER_DIR=/data/bellwether
# As in Redis's image, other containers can connect without a password unless an option forbids it.
ENV BELLWETHER_PROTECTED_MODE_DEFAULT=no
# Lets `bell` look for the volumes and files of the images that this one stands in for.
ENV BELL_IMAGE_ROOT=/
RUN redis-cli --version && setpriv --version && docker-entrypoint.sh /opt/bellwether/lib/self-test
VOLUME /data
EXPOSE 6379
STOPSIGNAL SIGTERM
LABEL org.opencontainers.image.title=Bellwether org.opencontainers.image.licenses=Apache-2.0
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["redis-server"]
