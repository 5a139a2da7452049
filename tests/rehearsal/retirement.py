# SPDX-License-Identifier: Apache-2.0
"""Retires a service as the guide does, beside a Prometheus that has the shipped alert rules."""

import json
import os
import subprocess
import time
import urllib.parse
from collections.abc import Collection
from typing import Any

import machine
from callers import BALANCER, get, haproxy
from registry import Connection, Registry
from shop import Instance, Shop

PROMETHEUS_PORT = 9090
NAMING_PROXY = "127.0.0.1:8501"
REFUSED = 2
# Longer than the slowest caller's poll, two scrapes, and the 30 seconds for which an alert is pending.
DRAINED_SECONDS = 45
# The callers that would lose the service show up under these interfaces. Eureka's client is a doubt instead.
INTERFACES = {"glibc": "dns", "orbitz": "consul", "java": "thrift"}


def retire(shop: Shop) -> None:
    registry = shop.registry
    shop.begin("used service kept")
    prometheus = _start_prometheus(registry)
    # Traefik polls every service that it routes to, so a service is unused only once it has opted out.
    options = "--name coupons --id coupons-1 --address 127.0.4.2:8080 --tag traefik.enable=false".split()
    process = machine.start("coupons", [registry.release, "register", *options], registry.variables())
    unused, crashing = Instance("coupons-1", process), shop.deploy("refunds")
    _check_refusals(shop)

    shop.begin("unused service retired")
    machine.wait_until("Prometheus discovers coupons", lambda: _finds('up{service="coupons"}'))
    _, verdict = _drain(registry, "coupons")
    waived = _objectors(verdict)
    has_gaps = any("caller" not in doubt for doubt in verdict.get("doubts", []))
    shop.rows[-1].notes.append(f"ignored callers: {', '.join(sorted(waived)) or 'none'}")
    if "prometheus" in waived or _drain(registry, "coupons", waived, has_gaps)[0] != 0:
        shop.fail(f"coupons was not drained with the waivers of {verdict}")
    time.sleep(DRAINED_SECONDS)
    shop.deregister(unused)
    unused.process.kill()

    shop.begin("outage pages")
    caller = Connection(registry, registry.nodes[0], registry.token)

    def asks_and_is_paged() -> bool:
        caller.request("/v1/services/refunds/instances")
        return _finds('ALERTS{alertname="TagbahnCallersUnmet", alertstate="firing", service="refunds"}')

    asks_and_is_paged()
    crashing.process.kill()
    machine.wait_until("the outage of refunds pages", asks_and_is_paged)
    if _finds('count_over_time(ALERTS{alertstate="firing", service="coupons"}[1h])'):
        shop.fail("the retirement of coupons raised an alert")
    prometheus.terminate()


def _check_refusals(shop: Shop) -> None:
    """Each caller that the refusal names must be enough to keep cards, even if all others are waived."""
    code, verdict = _drain(shop.registry, "cards")
    selected = {caller.name for caller in shop.callers}
    expected = {interface for name, interface in INTERFACES.items() if name in selected}
    interfaces = {row["interface"] for row in verdict["strandedCallers"]}
    has_reader = any("caller" in doubt for doubt in verdict.get("doubts", []))
    if code != REFUSED or not expected <= interfaces or ("eureka" in selected and not has_reader):
        shop.fail(f"the verdict on cards misses callers: {verdict}")
    names = _objectors(verdict)
    shop.rows[-1].notes.append(f"refused for {', '.join(sorted(names))}")
    for name in names:
        if _drain(shop.registry, "cards", names - {name}, allow_incomplete=True)[0] != REFUSED:
            shop.fail(f"cards was drained under {name}")


def _drain(
    registry: Registry, service: str, ignored: Collection[str] = (), allow_incomplete: bool = False
) -> tuple[int, Any]:
    command = [str(registry.release), "set-status", "--service", service, "draining", "--if-safe", "--json"]
    command += [f"--ignore-caller={name}" for name in ignored] + (["--allow-incomplete"] if allow_incomplete else [])
    variables = {**os.environ, **registry.variables("operator.token")}
    done = subprocess.run(command, env=variables, capture_output=True, text=True, timeout=machine.PATIENCE_SECONDS)
    if done.returncode not in (0, REFUSED) or not done.stdout:
        raise RuntimeError(f"draining {service} exited with {done.returncode}: {done.stderr}")
    return done.returncode, json.loads(done.stdout)


def _objectors(verdict: Any) -> set[str]:
    return {each["caller"] for each in [*verdict["strandedCallers"], *verdict.get("doubts", [])] if "caller" in each}


def _start_prometheus(registry: Registry) -> machine.Process:
    program = machine.HERE / "target/programs/bin/prometheus"
    # Prometheus's Consul client does not name itself, and here it shares its address with the real callers.
    proxy = f"""
        listen naming
            bind {NAMING_PROXY}
            mode http
            timeout connect 5s
            timeout client 11m
            timeout server 11m
            http-request set-header Tagbahn-Caller prometheus
            server registry {BALANCER}"""
    haproxy("naming-proxy", proxy)
    token = {"authorization": {"credentials": registry.token}} if registry.secured else {}
    scraped = {"metrics_path": "/metrics/services", "static_configs": [{"targets": [BALANCER]}], **token}
    discovered = {
        "consul_sd_configs": [{"server": NAMING_PROXY, "refresh_interval": "2s", **token}],
        "relabel_configs": [
            {"source_labels": ["__meta_consul_service"], "regex": "coupons", "action": "keep"},
            {"source_labels": ["__meta_consul_service"], "target_label": "service"},
        ],
    }
    config = {
        "global": {"scrape_interval": "3s", "evaluation_interval": "1s"},
        "rule_files": [str(machine.ROOT / "deploy/helm/tagbahn/files/alerts.yaml")],
        "scrape_configs": [{"job_name": "tagbahn-services", **scraped}, {"job_name": "shop", **discovered}],
    }
    file = machine.write("prometheus.yml", json.dumps(config))
    listen = f"--web.listen-address=127.0.0.1:{PROMETHEUS_PORT}"
    process = machine.start("prometheus", [program, f"--config.file={file}", "--storage.tsdb.path=series", listen])
    machine.wait_until("Prometheus has scraped the registry", _has_scraped)
    return process


def _has_scraped() -> bool:
    try:
        return _finds("tagbahn_service_instances")
    except OSError:
        return False


def _finds(query: str) -> bool:
    response = get(PROMETHEUS_PORT, f"/api/v1/query?{urllib.parse.urlencode({'query': query})}")
    return bool(json.loads(response)["data"]["result"])
