# Build this in the unpacked archive from bin/package: see docs/how-to/containers.md.
# The base image needs bash, and a glibc at least as new as the one that the archive's JDK was built for.
ARG BASE=debian:13-slim
FROM ${BASE}

# Group 0 may write the data, for platforms that assign their own user id.
RUN useradd --uid 10001 --user-group --no-log-init --home-dir /var/lib/caxton caxton \
 && install -d -o 10001 -g 0 -m 770 /var/lib/caxton /var/backups/caxton

COPY java /opt/caxton/java
COPY lib /opt/caxton/lib
COPY tools /opt/caxton/tools
# The JVM ignores these start-up caches if the modification times of the jars change.
COPY cache /opt/caxton/cache
COPY bin /opt/caxton/bin
COPY NOTICE /opt/caxton/NOTICE

ENV PATH=/opt/caxton/bin:/opt/caxton/java/bin:/usr/sbin:/usr/bin
ENV LANG=C.UTF-8
# Kubernetes can verify runAsNonRoot only for a numeric user.
USER 10001:10001
WORKDIR /var/lib/caxton
EXPOSE 7001 7101 7201
# The launcher replaces itself with the JVM, which receives SIGTERM as process 1.
ENTRYPOINT ["caxton"]
CMD ["--help"]
