# SPDX-License-Identifier: Apache-2.0
#
# The image for kubernetes.yaml, which has the commands. README.md shows how to build it.
ARG BASE_IMAGE=eclipse-temurin:25-jre
FROM ${BASE_IMAGE}
# The pods' user owns the files, so it can read them whatever umask the build had.
COPY --chown=10001 target/dependency /opt/payments/lib/
COPY --chown=10001 target/classes /opt/payments/classes/
COPY --chown=10001 *.ttl *.rq /opt/payments/
