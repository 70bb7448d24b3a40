# The images gleaner-worker and gleaner-coordinator, one target each, from the sources: `docker compose up` and packaging/images/build build them.
# The context is the checkout. With DISTRIBUTION=given it is what packaging/images/build --distribution puts together.
#
# The Maven image must have a JDK with jlink, strip and apt-get. The base image must have the JDK's C library and, for the guard that ends a
# worker's commands, /bin/sh with sleep, grep and tr.
ARG MAVEN_IMAGE=maven:3-eclipse-temurin-25
ARG BASE_IMAGE=debian:trixie-slim
ARG DISTRIBUTION=built

FROM ${MAVEN_IMAGE} AS built
COPY . /source/
RUN --mount=type=cache,target=/root/.m2 mvn -B -ntp -f /source -Dgleaner.launcher -pl packaging/distribution -am package \
    && mv /source/.gleaner/build/gleaner-distribution/gleaner /distribution

FROM scratch AS given
COPY distribution /distribution

FROM ${DISTRIBUTION} AS distribution

# A Java for each image. small-java says which modules these have, where the arguments don't.
FROM ${MAVEN_IMAGE} AS java
ARG MODULES
ARG COORDINATOR_MODULES
ARG COMPRESS=zip-9
COPY packaging/images/small-java /
RUN mkdir /java && /small-java worker /java/worker && /small-java coordinator /java/coordinator

FROM java AS assembled
# For a run whose classes are put into the images' archives.
RUN apt-get -q update && apt-get -q -y --no-install-recommends install redis-server
ARG SOURCE_DATE_EPOCH=1767225600
COPY --from=distribution /distribution /distribution
COPY packaging/images/java.flags packaging/images/worker-in-any-image /opt/gleaner/
COPY packaging/images/assemble /
RUN /assemble

FROM ${BASE_IMAGE} AS base
ARG SOURCE_DATE_EPOCH=1767225600
# A name for the user, for programs that ask; the group and the home folder too.
RUN echo 'gleaner:x:65532:65532:Gleaner:/tmp:/usr/sbin/nologin' >>/etc/passwd && echo 'gleaner:x:65532:' >>/etc/group \
    && touch -d "@$SOURCE_DATE_EPOCH" /etc/passwd /etc/group
COPY --from=assembled /images/base /
ENV HOME=/tmp LANG=C.UTF-8
USER 65532:65532
WORKDIR /tmp
ARG VERSION=unknown
ARG REVISION=unknown
LABEL org.opencontainers.image.vendor="Gleaner" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"

FROM base AS worker
COPY --from=assembled /images/worker /
LABEL org.opencontainers.image.title="gleaner-worker" \
      org.opencontainers.image.description="Takes items from a Gleaner Job's queue and runs a command for each."
ENTRYPOINT ["/opt/gleaner/java/bin/java", "@/opt/gleaner/java.flags", "-cp", "/opt/gleaner/lib/gleaner-worker.jar", "io.gleaner.worker.cli.WorkerMain"]
CMD ["--help"]

FROM base AS coordinator
COPY --from=assembled /images/coordinator /
COPY --from=assembled --chown=65532:65532 /images/state /var/lib
# The flags are for the workers that it starts.
ENV XDG_STATE_HOME=/var/lib GLEANER_HOME=/opt/gleaner \
    GLEANER_JAVA_FLAGS="-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xms32m -Xmx512m --enable-native-access=ALL-UNNAMED \
-XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC \
-Djna.boot.library.path=/opt/gleaner/native -Djna.nounpack=true"
LABEL org.opencontainers.image.title="gleaner-coordinator" \
      org.opencontainers.image.description="Fills a Gleaner Job's queue, shows its progress and results, and knows its end."
ENTRYPOINT ["/opt/gleaner/java/bin/java", "@/opt/gleaner/java.flags", "-cp", "/opt/gleaner/lib/gleaner-coordinator.jar", "io.gleaner.coordinator.cli.GleanerMain"]
CMD ["--help"]
