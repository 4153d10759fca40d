# An image from the files of a release alone: podman build -f Containerfile -t replicated-log-jar .
# It runs the program: a node, a command, or "replicated-log dev". Compose and Kubernetes need the image that a clone builds.
ARG BASE=eclipse-temurin:25-jre-noble
FROM ${BASE}

USER root
COPY replicated-log-[0-9]*.jar /opt/replicated-log.jar
RUN printf '#!/bin/sh\nexec java -jar /opt/replicated-log.jar "$@"\n' >/usr/local/bin/replicated-log && \
    chmod 755 /usr/local/bin/replicated-log && chmod 644 /opt/replicated-log.jar && \
    mkdir /data && chown 1001:0 /data && chmod g=u /data

USER 1001
ENV HTTP_HOST=* REPLICATEDLOG_DATA_DIRECTORY=/data REPLICATEDLOG_DEV_HOST=0.0.0.0
VOLUME /data
EXPOSE 8080 8443
CMD ["replicated-log"]
