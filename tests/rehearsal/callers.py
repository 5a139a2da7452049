# SPDX-License-Identifier: Apache-2.0
"""The programs that find the shop's services through the registry, and call them."""

import contextlib
import enum
import functools
import http.client
import json
import re
import ssl
import subprocess
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass

import machine
from registry import LEASE_SECONDS, Registry

TIMEOUT_SECONDS = 20
BALANCER = "127.0.0.1:8500"
DNS_CACHE = "127.0.0.2"
# These programs send no name, so the registry tells them apart by address, as it would on separate hosts.
ADDRESSES = {"haproxy": "127.0.5.1", "traefik": "127.0.5.2", "prometheus": "127.0.5.3", "spring-consul": "127.0.5.4"}

# The clients keep this service registered, and nobody calls it. It is large enough to trigger self-preservation.
STOCK = [f"127.0.3.{number}:8080" for number in range(1, 41)]
STOCK_TAG = "https://shop.example/ns#product-search"
# The last one stands for programs/cheapest.rq.
TARGETS_WITH_QUERY = ("cards", "payment", "cheapest")


class Needs(enum.Enum):
    """What must be ready for a caller to lose no request. controls.py shows why some need more than nothing."""

    NOTHING = enum.auto()
    ONE_NODE = enum.auto()
    ALL_NODES = enum.auto()

    def is_met(self, ready: int, nodes: int) -> bool:
        return ready >= {Needs.NOTHING: 0, Needs.ONE_NODE: 1, Needs.ALL_NODES: nodes}[self]


@dataclass(frozen=True)
class Caller:
    name: str
    call: Callable[[str], str]
    """Sends one request to a target, and returns the name of the instance that answered, or raises OSError."""
    start: Callable[[Registry], object] = lambda _: None
    needs: Needs = Needs.NOTHING
    follows_weights: bool = False
    targets: Sequence[str] = ("cards", "payment")
    recovery_seconds: float = 0
    """How long the caller can take to notice that the nodes that it needs are back."""
    registers: bool = False
    """Whether it registers under its name only once, so that the registry must never lose that instance."""

    def reaches(self, target: str) -> bool:
        try:
            self.call(target)
        except OSError:
            return False
        return True

    def await_target(self, target: str) -> None:
        machine.wait_until(f"{self.name} reaches {target}", lambda: self.reaches(target))


def get(port: int, path: str, host: str = "127.0.0.1", tls: ssl.SSLContext | None = None) -> str:
    connection = (
        http.client.HTTPSConnection("127.0.0.1", port, timeout=TIMEOUT_SECONDS, context=tls)
        if tls
        else http.client.HTTPConnection("127.0.0.1", port, timeout=TIMEOUT_SECONDS)
    )
    with contextlib.closing(connection):
        try:
            connection.request("GET", path, headers={"Host": host})
            response = connection.getresponse()
            body = response.read().decode()
        except http.client.HTTPException as error:
            raise OSError(repr(error)) from error
    if response.status != 200:
        raise OSError(f"{response.status} {response.reason if body.startswith('<') else body.strip()}")
    return body


def dns_name(target: str) -> str:
    return "payment.concept.tagbahn" if target == "payment" else f"{target}.service.tagbahn"


def balancer_for(program: str) -> str:
    """Returns an address of the balancer that makes the program's connections come from its own address."""
    return f"{ADDRESSES[program]}:8500"


def by_path(port: int, prefix: str = "call") -> Callable[[str], str]:
    return lambda target: get(port, f"/{prefix}/{target}")


def by_host(port: int) -> Callable[[str], str]:
    return lambda target: get(port, "/", dns_name(target))


def fetch(library: str, target: str) -> str:
    command = [f"../{library}", dns_name(target), "8080"]
    try:
        done = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT_SECONDS)
    except subprocess.TimeoutExpired as error:
        raise OSError("timed out") from error
    if done.returncode != 0 or " 200 OK\n" not in done.stdout:
        raise OSError(done.stderr.strip() or "no response")
    return done.stdout.partition("\n\n")[2]


def example(file: str, replacements: Mapping[str, str]) -> str:
    """Returns a file of examples/shop with each pattern replaced."""
    text = (machine.ROOT / "examples/shop" / file).read_text()
    for pattern, replacement in replacements.items():
        text, count = re.subn(pattern, replacement, text)
        assert count, f"{file} has no {pattern}"
    return text


def nginx(name: str, port: int, resolvers: Sequence[str]) -> None:
    paths = " ".join(f"{kind}_temp_path {name};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    config = f"""
        daemon off; master_process off; user root; pid {name}.pid;
        events {{}}
        http {{
            access_log off; {paths}
            resolver {" ".join(resolvers)};
            server {{
                listen 127.0.0.1:{port};
                location / {{ proxy_pass http://$host:8080; }}
            }}
        }}"""
    machine.start(name, ["nginx", "-p", ".", "-e", "stderr", "-c", machine.write(f"{name}.conf", config)])


def start_nginx(registry: Registry) -> None:
    nginx("nginx", 7001, [node.host for node in registry.nodes])


def start_nginx_behind_dnsmasq(registry: Registry) -> None:
    servers = "".join(f"server=/tagbahn/{node.host}\n" for node in registry.nodes)
    config = machine.write("dnsmasq.conf", example("dnsmasq.conf", {r"(?m)(^server=.*\n)+": servers}))
    machine.start("dnsmasq", ["dnsmasq", "--no-daemon", "--no-resolv", f"--conf-file={config}"])
    nginx("nginx-dnsmasq", 7002, [DNS_CACHE])


def haproxy(name: str, config: str) -> None:
    file = machine.write(f"{name}.cfg", f"global\n nbthread 1\n maxconn 200\n{config}\n")
    machine.start(name, ["haproxy", "-db", "-f", file])


def start_haproxy(registry: Registry) -> None:
    source = f"source {ADDRESSES['haproxy']}"
    servers = "\n    ".join(f"nameserver {node.name} tcp@{node.host}:53 {source}" for node in registry.nodes)
    haproxy("haproxy", example("haproxy.cfg", {r"nameserver node1 .*": servers, ":8080": ":7003"}))


def start_balancer(registry: Registry) -> None:
    """Consul's clients take one address, so the migration guide puts a load balancer in front of the nodes."""
    for address in ADDRESSES.values():
        machine.run(["ip", "address", "replace", f"{address}/32", "dev", "lo"])
    tls = "ssl ca-file ca.pem" if registry.secured else ""
    servers = "\n".join(f"server {node.name} {node.host}:8500" for node in registry.nodes)
    config = f"""
        listen registry
            bind {BALANCER},{balancer_for("traefik")},{balancer_for("prometheus")},{balancer_for("spring-consul")}
            mode http
            timeout connect 5s
            timeout check 5s
            timeout client 11m
            timeout server 11m
            option forwardfor
            option httpchk GET /v1/status/leader
            option redispatch 1
            retry-on all-retryable-errors
            default-server check inter 2s fall 2 rise 1 {tls}
            {servers}"""
    haproxy("balancer", config)


def start_traefik(registry: Registry) -> None:
    provider = {
        "endpoint.address": balancer_for("traefik"),
        "refreshinterval": "3s",
        "defaultrule": "Path(`/call/{{ .Name }}`)",
        **({"endpoint.token": registry.token} if registry.secured else {}),
    }
    options = [f"--providers.consulcatalog.{key}={value}" for key, value in provider.items()]
    offline = ["--global.checknewversion=false", "--global.sendanonymoususage=false"]
    machine.start("traefik", ["traefik", "--entrypoints.web.address=127.0.0.1:7004", *offline, *options])


def spring(name: str, port: int, libraries: str, properties: Mapping[str, object]) -> machine.Process:
    properties = {"server.address": "127.0.0.1", "server.port": port, "reply": name, **properties}
    options = [f"-D{key}={value}" for key, value in properties.items()]
    command = ["java", *machine.SMALL_JVM, "-Xmx192m", f"@../{libraries}.args", *options, "apps.SpringApp"]
    return machine.start(name, command)


def eureka_properties(registry: Registry, service: str) -> dict[str, object]:
    prefix = f"https://any:{registry.token}@" if registry.secured else "http://"
    trust = {"javax.net.ssl.trustStore": "ca.p12", "javax.net.ssl.trustStorePassword": "changeit"}
    urls = [f"{prefix}{node.host}:8500/eureka/" for node in registry.nodes]
    return {
        "spring.application.name": service,
        "spring.cloud.loadbalancer.cache.ttl": "1s",
        "spring.cloud.loadbalancer.configurations": "weighted",
        "eureka.client.service-url.defaultZone": ",".join(urls),
        "eureka.client.registry-fetch-interval-seconds": 2,
        "eureka.instance.hostname": "127.0.0.1",
        "eureka.instance.lease-renewal-interval-in-seconds": LEASE_SECONDS // 3,
        "eureka.instance.lease-expiration-duration-in-seconds": LEASE_SECONDS,
        **(trust if registry.secured else {}),
    }


def tagbahn_properties(registry: Registry, service: str) -> dict[str, object]:
    credentials = {"tagbahn.token": registry.token, "tagbahn.tls.authorities": "file:ca.pem"}
    return {
        "spring.application.name": service,
        "tagbahn.registries": registry.addresses,
        "tagbahn.registration.host": "127.0.0.1",
        "tagbahn.registration.lease": f"{LEASE_SECONDS}s",
        **(credentials if registry.secured else {}),
    }


def start_eureka(registry: Registry) -> None:
    spring("eureka", 7005, "eureka", eureka_properties(registry, "checkout"))


def start_spring(registry: Registry) -> None:
    own = {
        "tagbahn.caller": "spring",
        "tagbahn.discovery.meanings.payment": "payment",
        "tagbahn.discovery.selections.cheapest.sparql": "../cheapest.rq",
        "tagbahn.discovery.selections.cheapest.bind.currency": ":EUR",
    }
    spring("spring", 7006, "spring-jena", {**tagbahn_properties(registry, "checkout"), **own})


def start_spring_consul(registry: Registry) -> None:
    consul = {
        "host": ADDRESSES["spring-consul"],
        "discovery.hostname": ADDRESSES["spring-consul"],
        "health-indicator.include-services-query": False,
        "discovery.query-passing": True,
        "discovery.heartbeat.enabled": True,
        "discovery.heartbeat.ttl": f"{LEASE_SECONDS}s",
        "discovery.heartbeat.interval-ratio": 0.3,
        **({"discovery.acl-token": registry.token} if registry.token else {}),
    }
    properties = {
        "spring.application.name": "spring-consul",
        "spring.cloud.loadbalancer.cache.ttl": "1s",
        **{f"spring.cloud.consul.{key}": value for key, value in consul.items()},
    }
    spring("spring-consul", 7011, "consul", properties)


def start_clients(registry: Registry) -> None:
    """Starts the Java, Python and Node.js programs. They run whichever callers are selected, to register stock."""
    java = ["java", *machine.SMALL_JVM, "-Xmx192m", "-Dsun.net.httpserver.nodelay=true", "@../java.args", "Callers"]
    variables = {**registry.variables(), "STOCK_TAG": STOCK_TAG}
    machine.start("java", [*java, "7008", f"http://{BALANCER}", *STOCK[0::3]], variables)
    machine.start("python", ["/usr/bin/python3", "../caller.py", "7009", *STOCK[1::3]], variables)
    machine.start("node", ["node", "../caller.mjs", "7010", *STOCK[2::3]], variables)


def start_jena(registry: Registry) -> None:
    java = ["java", *machine.SMALL_JVM, "-Xmx192m", "-Dsun.net.httpserver.nodelay=true", "@../jena.args", "JenaCaller"]
    machine.start("jena", [*java, "7012", machine.ROOT / "examples/shop/fast.rules"], registry.variables())


def router(name: str, port: int, registry: Registry, *options: str) -> machine.Process:
    variables = {**registry.variables(), "TAGBAHN_JVM_OPTS": " ".join(["-Xmx192m", *machine.SMALL_JVM])}
    return machine.start(name, [registry.release, "route", "--listen", f"127.0.0.1:{port}", *options], variables)


def start_router(registry: Registry) -> None:
    to = {"sparql": "../cheapest.rq", "bind": {"currency": ":EUR"}}
    routes = {"routes": [{"match": {"host": dns_name("cheapest")}, "to": to}]}
    router("router", 7007, registry, f"--routes={machine.write('selections.json', json.dumps(routes))}")


CALLERS = {
    caller.name: caller
    for caller in (
        Caller("nginx", by_host(7001), start_nginx, Needs.ALL_NODES),
        Caller("dnsmasq", by_host(7002), start_nginx_behind_dnsmasq),
        Caller("haproxy", by_path(7003), start_haproxy, targets=["payment"]),
        Caller("musl", functools.partial(fetch, "musl"), needs=Needs.ONE_NODE, follows_weights=True),
        Caller("glibc", functools.partial(fetch, "glibc"), needs=Needs.ONE_NODE, follows_weights=True),
        # Traefik reads Consul's catalog, which lists no concepts.
        Caller("traefik", by_path(7004), start_traefik, targets=["cards"]),
        Caller("orbitz", by_path(7008, "orbitz")),
        # The balancer checks the nodes every 2 s, and Spring keeps a result for 1 s.
        Caller("spring-consul", by_path(7011), start_spring_consul, Needs.ONE_NODE, recovery_seconds=5, registers=True),
        Caller("eureka", by_path(7005), start_eureka, follows_weights=True),
        Caller("router", by_host(7007), start_router, follows_weights=True, targets=TARGETS_WITH_QUERY),
        Caller("java", by_path(7008, "java"), follows_weights=True),
        # Its rule selects the instances of cards and wallet, by the facts that they register.
        Caller("jena", by_path(7012), start_jena, follows_weights=True, targets=["payment"]),
        Caller("spring", by_path(7006), start_spring, follows_weights=True, targets=TARGETS_WITH_QUERY),
        Caller("grpc", by_path(7008, "grpc"), follows_weights=True),
        Caller("python", by_path(7009), follows_weights=True),
        Caller("node", by_path(7010), follows_weights=True),
    )
}
