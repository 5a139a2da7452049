# SPDX-License-Identifier: Apache-2.0
#
# Three nodes, a sample service and a router:
#
#   docker-compose up --build --detach
#   docker-compose exec node-1 tagbahn members
#   docker-compose exec node-2 tagbahn discover --name books
#   curl http://127.0.0.1:3000/
#   docker-compose stop
#
# On the host, the nodes serve Thrift at 127.0.0.1:21300, :21310 and :21320, and HTTP at :8500, :8510 and :8520.
# The router listens at 127.0.0.1:3000, and has its metrics at :3001.

x-service: &service
  image: tagbahn
  # node-1 builds the image, and the other services use it.
  pull_policy: never
  networks: [registry]
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *service
  mem_limit: 512m
  # A stopping node first hands its data over to the others.
  stop_grace_period: 45s
  healthcheck:
    # Exits with 0 once the node has joined and copied its share of the data.
    test: ["CMD", "tagbahn", "node", "--registry", "127.0.0.1:21300", "--timeout", "3s"]
    interval: 10s
    timeout: 10s
    retries: 3
    start_period: 30s

services:
  node-1:
    <<: *node
    build:
      context: .
      args:
        BUILD_IMAGE: ${BUILD_IMAGE:-eclipse-temurin:17-jdk}
        BASE_IMAGE: ${BASE_IMAGE:-debian:bookworm-slim}
        TAGBAHN_MAVEN_ARGS: ${TAGBAHN_MAVEN_ARGS:-}
    hostname: node-1
    command:
      - serve
      - --id=node-1
      - --listen=0.0.0.0:21300
      - --set=http.listen=0.0.0.0:8500
      - --set=http.local-names-only=true
      - --advertise=node-1:21300
      - --seed=node-2:21300
      - --seed=node-3:21300
      - --data-dir=/var/lib/tagbahn
      # Traffic between nodes (port 21301) is not encrypted: the port is not published, and only these containers are on
      # the network. On a shared network, use cluster keys instead (docs/guides/secure-cluster.md).
      - --set=cluster.plain=true
      # Anyone who can reach port 21300 or 8500 has full access, so both are published on the loopback interface only.
      # On a shared network, use tls.cert, tls.key and tokens instead (docs/guides/secure-cluster.md).
      - --set=access.mode=open
    ports: ["127.0.0.1:21300:21300", "127.0.0.1:8500:8500"]
    volumes: ["node-1:/var/lib/tagbahn"]

  node-2:
    <<: *node
    hostname: node-2
    command:
      - serve
      - --id=node-2
      - --listen=0.0.0.0:21300
      - --set=http.listen=0.0.0.0:8500
      - --set=http.local-names-only=true
      - --advertise=node-2:21300
      - --seed=node-1:21300
      - --seed=node-3:21300
      - --data-dir=/var/lib/tagbahn
      - --set=cluster.plain=true
      - --set=access.mode=open
    ports: ["127.0.0.1:21310:21300", "127.0.0.1:8510:8500"]
    volumes: ["node-2:/var/lib/tagbahn"]

  node-3:
    <<: *node
    hostname: node-3
    command:
      - serve
      - --id=node-3
      - --listen=0.0.0.0:21300
      - --set=http.listen=0.0.0.0:8500
      - --set=http.local-names-only=true
      - --advertise=node-3:21300
      - --seed=node-1:21300
      - --seed=node-2:21300
      - --data-dir=/var/lib/tagbahn
      - --set=cluster.plain=true
      - --set=access.mode=open
    ports: ["127.0.0.1:21320:21300", "127.0.0.1:8520:8500"]
    volumes: ["node-3:/var/lib/tagbahn"]

  # A stand-in for your service: a web server that knows nothing about Tagbahn.
  backend:
    <<: *service
    image: busybox:1.37
    pull_policy: missing
    user: nobody
    init: true
    command: ["sh", "-c", "echo 'Hello from books' >/tmp/index.html && exec httpd -f -p 8080 -h /tmp"]

  # Registers the backend, renews its lease, and deregisters it on stopping. A service can also do this itself, with
  # the Java client, the HTTP API or the Thrift API.
  sample:
    <<: *service
    hostname: sample
    command:
      - register
      - --name=books
      - --address=backend:8080
      - --ttl=10s
      - --prefix==http://example.org/obras#
      - "--tag=:Obra a :Livro"
      - "--tag=:Livro :temUmGenero :Terror"
    environment:
      TAGBAHN_REGISTRY: node-1:21300,node-2:21300,node-3:21300
    depends_on:
      node-1: {condition: service_healthy}
      node-2: {condition: service_healthy}
      node-3: {condition: service_healthy}
    healthcheck:
      # Exits with 0 if an instance is found.
      test: ["CMD", "tagbahn", "discover", "--name", "books", "--timeout", "3s"]
      interval: 10s
      timeout: 10s
      retries: 3
      start_period: 10s

  router:
    <<: *service
    mem_limit: 256m
    # A stopping router first finishes the requests in flight.
    stop_grace_period: 35s
    command:
      - route
      - --listen=0.0.0.0:3000
      - --admin=0.0.0.0:3001
      - --to=books
      # Requests may name any service or concept, so the port is published on the loopback interface only.
      - --allow-any-target
      # Turns on the guard against DNS rebinding, which is otherwise active only on a loopback address.
      - --allowed-host=localhost
    environment:
      TAGBAHN_REGISTRY: node-1:21300,node-2:21300,node-3:21300
    ports: ["127.0.0.1:3000:3000", "127.0.0.1:3001:3001"]
    depends_on:
      backend: {condition: service_started}
      sample: {condition: service_healthy}

networks:
  registry: {}

volumes:
  node-1: {}
  node-2: {}
  node-3: {}
