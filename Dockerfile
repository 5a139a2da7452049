# SPDX-License-Identifier: Apache-2.0
#
# Runs a node or any other tagbahn command. Build it with `docker build -t tagbahn .`, or see docker-compose.yml.
#
# Run a single node without access control, reachable from this machine and its containers:
#
#   docker run -p 127.0.0.1:21300:21300 -p 127.0.0.1:8500:8500 tagbahn serve --data-dir=/var/lib/tagbahn \
#       --listen=0.0.0.0:21300 --advertise=127.0.0.1:21300 --set=http.listen=0.0.0.0:8500 \
#       --set=http.local-names-only=true --set=access.mode=open
#
# Run other commands the same way, or with docker exec in the node's container. Without a command, the node exits and
# lists the access settings that it needs.

# The build image needs JDK 25 or newer.
ARG BUILD_IMAGE=eclipse-temurin:25-jdk
# The base image needs glibc, a POSIX shell and the core utilities. The health checks of docker-compose.yml and of
# planned stacks need bash and grep.
ARG BASE_IMAGE=debian:trixie-slim

FROM ${BUILD_IMAGE} AS build
# Extra Maven arguments. A build image with a populated repository needs neither a network nor --offline.
ARG TAGBAHN_MAVEN_ARGS=
# The commit that `tagbahn --version` and `tagbahn members` show. The build cannot ask git, because .git is not copied.
ARG TAGBAHN_COMMIT=
WORKDIR /src
COPY . .
# The profile adds the licences and the bill of materials.
RUN TAGBAHN_CDS=off TAGBAHN_MAVEN_ARGS="${TAGBAHN_MAVEN_ARGS} -Parchive -Dgit.commit=${TAGBAHN_COMMIT}" ./tagbahn --version
RUN [ -s cli/target/tagbahn/sbom.cdx.json ] \
    || echo "WARNING: this image has no bill of materials. Remove --offline from TAGBAHN_MAVEN_ARGS to include it." >&2
# Link a runtime with the modules that jdeps finds, plus jcmd for diagnostics
# (docker exec NODE jcmd 1 Thread.print). jdeps prints its warnings before the list.
RUN set -eu; lib=cli/target/tagbahn/lib; \
    modules=$(jdeps --ignore-missing-deps --multi-release 25 --print-module-deps "$lib"/*.jar | tail -n 1); \
    jlink --add-modules "$modules,jdk.jcmd" --output /opt/java \
        --strip-java-debug-attributes --no-header-files --no-man-pages --compress=zip-6; \
    /opt/java/bin/java -Xshare:dump

FROM ${BASE_IMAGE}
RUN groupadd --gid 10001 tagbahn \
    && useradd --uid 10001 --gid 10001 --no-create-home --home-dir /var/lib/tagbahn --shell /usr/sbin/nologin tagbahn \
    && install -d -o tagbahn -g tagbahn -m 0750 /var/lib/tagbahn \
    && ln -s /opt/tagbahn/bin/tagbahn /usr/local/bin/tagbahn
COPY --from=build /opt/java /opt/java
COPY --from=build /src/cli/target/tagbahn /opt/tagbahn
ENV JAVA_HOME=/opt/java PATH=/opt/java/bin:/usr/local/bin:/usr/bin:/bin LC_ALL=C.UTF-8
# Create the nodes' AOT cache, and the class archives of the router and the other commands.
RUN TAGBAHN_CDS=aot tagbahn --version && tagbahn route --help >/dev/null && ls /opt/tagbahn/cache/*.aot /opt/tagbahn/cache/*.jsa

# Numeric, so that Kubernetes can verify runAsNonRoot.
USER 10001:10001
WORKDIR /var/lib/tagbahn
# The data directory: node ID, ontologies, tokens and status overrides.
VOLUME /var/lib/tagbahn
# Clients use 21300 (Thrift) and 8500 (HTTP). Other nodes use 21301.
EXPOSE 21300 8500 21301/tcp 21301/udp
# The launcher execs the JVM, so the node is process 1 and leaves its cluster gracefully on SIGTERM. That takes up to
# cluster.handover + node.drain (35 s), so use docker stop --time 45.
# On a non-loopback address, a node needs TLS and tokens, or access.mode=open. See docs/guides/secure-cluster.md.
ENTRYPOINT ["tagbahn"]
CMD ["serve", "--listen", "0.0.0.0:21300", "--set", "http.listen=0.0.0.0:8500", "--data-dir", "/var/lib/tagbahn"]
