# One image for every node; the environment says who its members are. It has the runtime that the tests ran on, from Maven, on a HotSpot
# JRE as all measurements were made on.
#
# BUILD has Maven 3.10 and a JDK 25, BASE a JRE 25 and bash. Where Podman knows no registry to look in, give
# the images' full names. (.ci/base-image makes one that does for both.)
ARG BUILD=maven:3.10-eclipse-temurin-25-noble
ARG BASE=eclipse-temurin:25-jre-noble

FROM ${BUILD} AS build
USER root
WORKDIR /build
# Once without sources: what Maven fetches, the runtime above all, is a layer that stays until a POM changes.
# Maven reads the POM of every module, also of those that it does not build.
COPY pom.xml .
COPY src/pom.xml src/
COPY common/pom.xml common/
COPY test-fixtures/pom.xml test-fixtures/
COPY distribution/pom.xml distribution/
COPY system-tests/pom.xml system-tests/
COPY store/pom.xml store/
COPY store/fixtures/pom.xml store/fixtures/
COPY core/pom.xml core/
COPY core/fixtures/pom.xml core/fixtures/
COPY clients/java/pom.xml clients/java/
COPY clients/postgres/pom.xml clients/postgres/
COPY clients/cli/pom.xml clients/cli/
COPY clients/connector/pom.xml clients/connector/
COPY clients/junit/pom.xml clients/junit/
COPY clients/quarkus/pom.xml clients/quarkus/
COPY clients/spring/pom.xml clients/spring/
COPY examples/ examples/
RUN mvn -q -B prepare-package -pl src -am -Dmaven.test.skip && mvn -q -B -N liberty:install-server
COPY common/ common/
COPY store/ store/
COPY core/ core/
COPY clients/ clients/
COPY distribution/ distribution/
COPY src/main/ src/main/
# The commands go into a jar that lists its libraries, because an AOT cache needs jars in a fixed order.
# Any user can run the image, whatever the umask of the checkout was.
RUN mvn -q -B package -pl distribution -am -P '!connector' -Djar.skip -Dmaven.test.skip && \
    (cd target/commands && { echo 'Class-Path: ' && printf '  %s\n' lib/*; } >manifest && jar cfm replicated-log.jar manifest io) && \
    chmod -R a+rX target/minified/wlp target/commands target/THIRD-PARTY-NOTICES.txt distribution/container

FROM ${BASE}

# The server writes to its output folder, to /logs and to /data, where the log is. Its user is 1001 of group 0, and group 0 may do what the
# user may: some platforms choose another user. A new volume or tmpfs inherits the mode of its directory, so those three suit any user.
USER root
RUN mkdir -p /data /logs /opt/ol/wlp/output /opt/replicated-log && chown 1001:0 /opt/replicated-log && \
    ln -s /opt/ol/wlp/usr/servers/replicated-log /config && ln -s /opt/ol/wlp/output/replicated-log /output && \
    chown -R 1001:0 /data /logs /opt/ol && chmod -R g=u /data /logs /opt/ol && chmod 777 /data /logs /opt/ol/wlp/output
COPY --from=build --chown=1001:0 /build/target/minified/wlp/ /opt/ol/wlp/
# For the commands of replicated-log.
COPY --from=build --chown=1001:0 /build/target/commands/replicated-log.jar /opt/replicated-log/
COPY --from=build --chown=1001:0 /build/target/commands/lib/ /opt/replicated-log/lib/
COPY --from=build /build/target/THIRD-PARTY-NOTICES.txt /opt/replicated-log/
COPY --from=build /build/distribution/container/ /usr/local/bin/

USER 1001
# The caches with which every container starts: the server's, and Java's. An image without them is only slower.
RUN jar-java io.replicatedlog.cli.node.CacheBuild /opt/ol/wlp || echo "The image has no caches of the server"
ARG TRAIN=true
RUN [ "$TRAIN" = false ] || replicated-log train || echo "The image has no AOT caches"

# What runs is what was built: files are not watched.
# Liberty sometimes fails to cancel its startup check, which by default then runs ten times a second for ever.
# No published port reaches loopback, so a node needs CLIENT_AUTHENTICATION, and says so.
ENV HTTP_HOST=* UPDATE_TRIGGER=disabled WLP_OUTPUT_DIR=/opt/ol/wlp/output LOG_DIR=/logs REPLICATEDLOG_DATA_DIRECTORY=/data \
    MP_HEALTH_CHECK_INTERVAL=3s MP_HEALTH_STARTUP_CHECK_INTERVAL=2s REPLICATEDLOG_DEV_HOST=0.0.0.0
VOLUME /data
EXPOSE 8080 8443
HEALTHCHECK --interval=5s --timeout=6s --start-period=180s CMD ["node-is-ready", "--serving"]
LABEL org.opencontainers.image.title="Replicated Log" \
      org.opencontainers.image.version="0.12.0" \
      org.opencontainers.image.description="One ordered list of messages on several machines, over plain HTTP"
CMD ["run-node"]
