# SPDX-License-Identifier: Apache-2.0
#
# A stand-in for each service of examples/topology.yaml.
FROM busybox:1.38
ARG NAME
ARG PORT
ARG START_SECONDS
ENV NAME=$NAME PORT=$PORT START_SECONDS=$START_SECONDS
COPY index.cgi /www/cgi-bin/
STOPSIGNAL SIGKILL
# Like a real service, it does not listen at once.
CMD sleep "$START_SECONDS" && exec httpd -f -h /www -p "$PORT"
