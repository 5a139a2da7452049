# SPDX-License-Identifier: Apache-2.0
#
# Three nodes that partition the tags among them, the ontology and three services of the case study, and a router:
#
#   docker compose up --build --wait
#   docker compose exec node-1 tagbahn members
#   curl http://127.0.0.1:3000/
#   docker compose stop
#
# docs/install.md shows how to run the case study's query, and how to see which nodes own a tag.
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

# Succeeds if any of the hosts ($3 and on) answers a GET of the port ($1) and path ($2) with 200. The image has no curl, and a
# tagbahn command would start a JVM for each check. The lookup counts as a person's, so it blocks no drain.
x-http-check: &http-check |
  for host in "$${@:3}"; do
    exec 3<>"/dev/tcp/$$host/$$1" &&
      printf 'GET %s HTTP/1.1\r\nHost: localhost\r\nTagbahn-Caller-Kind: person\r\nConnection: close\r\n\r\n' "$$2" >&3 &&
      read -r -t 3 _ status _ <&3 && [ "$$status" = 200 ] && exit 0
  done
  exit 1

x-check-times: &check-times
  interval: 5s
  timeout: 10s
  retries: 6
  start_period: 2m

x-node: &node
  <<: *service
  mem_limit: 512m
  # A stopping node first hands its data over to the others.
  stop_grace_period: 45s
  healthcheck:
    <<: *check-times
    # Exits with 0 once the node has joined and copied its share of the data.
    test: [CMD, bash, -c, *http-check, check, '8500', /health/ready, 127.0.0.1]

# Registers a backend, renews its lease, and deregisters it on stopping. A service can also do this itself, with a
# client library, the HTTP API or the Thrift API.
x-registrar: &registrar
  <<: *service
  environment: &registry
    TAGBAHN_REGISTRY: node-1:21300,node-2:21300,node-3:21300
  depends_on:
    ontology: {condition: service_completed_successfully}
    backend: {condition: service_healthy}

services:
  node-1:
    <<: *node
    build:
      context: .
      args:
        BUILD_IMAGE: ${BUILD_IMAGE:-eclipse-temurin:25-jdk}
        BASE_IMAGE: ${BASE_IMAGE:-debian:trixie-slim}
        TAGBAHN_MAVEN_ARGS: ${TAGBAHN_MAVEN_ARGS:-}
        TAGBAHN_COMMIT: ${TAGBAHN_COMMIT:-}
    hostname: node-1
    command:
      - serve
      - --id=node-1
      - --listen=0.0.0.0:21300
      - --set=http.listen=0.0.0.0:8500
      - --set=http.local-names-only=true
      # The names by which other containers reach the HTTP API.
      - --set=http.allowed-hosts=node-1,node-2,node-3
      - --advertise=node-1:21300
      - --seed=node-2:21300
      - --seed=node-3:21300
      - --data-dir=/var/lib/tagbahn
      # Each tag is on two of the three nodes. With the default of three, every node would hold every tag.
      - --set=cluster.replicas=2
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
      - --set=http.allowed-hosts=node-1,node-2,node-3
      - --advertise=node-2:21300
      - --seed=node-1:21300
      - --seed=node-3:21300
      - --data-dir=/var/lib/tagbahn
      - --set=cluster.replicas=2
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
      - --set=http.allowed-hosts=node-1,node-2,node-3
      - --advertise=node-3:21300
      - --seed=node-1:21300
      - --seed=node-2:21300
      - --data-dir=/var/lib/tagbahn
      - --set=cluster.replicas=2
      - --set=cluster.plain=true
      - --set=access.mode=open
    ports: ["127.0.0.1:21320:21300", "127.0.0.1:8520:8500"]
    volumes: ["node-3:/var/lib/tagbahn"]

  # Uploads the ontology, which says that books, films and paintings are works, and exits.
  ontology:
    <<: *service
    restart: on-failure
    command: [ontology, put, /etc/obras.ttl, --timeout=30s]
    environment: *registry
    volumes: ["./ontology/src/main/resources/io/tagbahn/casestudy/obras.ttl:/etc/obras.ttl:ro,z"]
    depends_on:
      node-1: {condition: service_healthy}
      node-2: {condition: service_healthy}
      node-3: {condition: service_healthy}

  # A stand-in for your services: three web servers that know nothing about Tagbahn.
  backend:
    <<: *service
    image: busybox:1.38
    pull_policy: missing
    user: nobody
    init: true
    working_dir: /tmp
    command:
      - sh
      - -c
      - |
        serve() { mkdir -p $$1 && echo "Hello from $$1" >$$1/index.html && busybox httpd -f -h $$1 -p 0.0.0.0:$$2; }
        serve books 8080 & serve films 8081 & serve paintings 8082
    healthcheck:
      <<: *check-times
      test: [CMD, sh, -ec, 'for port in 8080 8081 8082; do busybox wget -Y off -q -O /dev/null http://127.0.0.1:$$port/; done']

  sample:
    <<: *registrar
    hostname: sample
    command:
      - register
      - --name=books
      - --address=backend:8080
      - --ttl=10s
      - --prefix==http://example.org/obras#
      - "--tag=:Obra a :Livro"
      - "--tag=:Livro :temUmGenero :Terror"
    healthcheck:
      <<: *check-times
      # Exits with 0 if an instance is found.
      test: [CMD, bash, -c, *http-check, check, '8500', /v1/services/books/instances, node-1, node-2, node-3]

  films:
    <<: *registrar
    hostname: films
    command:
      - register
      - --name=films
      - --address=backend:8081
      - --ttl=10s
      - --prefix==http://example.org/obras#
      - "--tag=:Filme :temUmGenero :Terror"
    healthcheck:
      <<: *check-times
      test: [CMD, bash, -c, *http-check, check, '8500', /v1/services/films/instances, node-1, node-2, node-3]

  paintings:
    <<: *registrar
    hostname: paintings
    command:
      - register
      - --name=paintings
      - --address=backend:8082
      - --ttl=10s
      - --description=/etc/paintings.ttl
    volumes: ["./examples/paintings.ttl:/etc/paintings.ttl:ro,z"]
    healthcheck:
      <<: *check-times
      test: [CMD, bash, -c, *http-check, check, '8500', /v1/services/paintings/instances, node-1, node-2, node-3]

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
      - --allowed-host=router
    environment: *registry
    ports: ["127.0.0.1:3000:3000", "127.0.0.1:3001:3001"]
    depends_on:
      sample: {condition: service_healthy}
    healthcheck:
      <<: *check-times
      # Exits with 0 if a request reaches the books. To check only the router, ask port 3001 for /health.
      test: [CMD, bash, -c, *http-check, check, '3000', /, 127.0.0.1]

networks:
  registry: {}

volumes:
  node-1: {}
  node-2: {}
  node-3: {}
