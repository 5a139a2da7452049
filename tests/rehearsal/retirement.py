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
from callers import ADDRESSES, BALANCER, CALLERS, Caller, balancer_for, get
from registry import Connection, Registry
from shop import Instance, Shop

PROMETHEUS_PORT = 9090
REFUSED = 2
# Longer than the slowest caller's poll, two scrapes, and the 30 seconds for which an alert is pending.
DRAINED_SECONDS = 45
# The callers that send no name and share an address. Only their interface tells them apart.
INTERFACES = {"grpc": "thrift", "nginx": "dns", "dnsmasq": "dns", "musl": "dns", "glibc": "dns"}
# The short form checks one caller for each way in which the registry learns what a caller needs.
SHORT_CALLERS = {"musl", "spring-consul", "eureka", "java", "jena"}


def retire(shop: Shop) -> None:
    registry = shop.registry
    selected = {caller.name for caller in shop.callers}
    shop.begin("used service kept")
    prometheus = _start_prometheus(registry)
    options = "--name coupons --id coupons-1 --address 127.0.4.2:8080".split()
    process = machine.start("coupons", [registry.release, "register", *options], registry.variables())
    unused, crashing = Instance("coupons-1", "coupons-1", process), shop.deploy("refunds")
    for each in shop.callers:
        if not shop.short or each.name in SHORT_CALLERS:
            _check_refusal(shop, each)

    shop.begin("unused service retired")
    machine.wait_until("Prometheus discovers coupons", lambda: _finds('up{service="coupons"}'))
    _, verdict = _drain(registry, "coupons")
    waived = objectors(verdict)
    pollers = {ADDRESSES[name] for name in ("prometheus", "traefik") if name == "prometheus" or name in selected}
    if not registry.secured and not pollers <= {row["caller"] for row in verdict["strandedCallers"]}:
        shop.fail(f"not all of {pollers} poll coupons: {verdict}")
    has_gaps = any("caller" not in doubt for doubt in verdict.get("doubts", []))
    shop.rows[-1].notes.append(f"ignored callers: {', '.join(sorted(waived)) or 'none'}")
    if _drain(registry, "coupons", waived, has_gaps)[0] != 0:
        shop.fail(f"coupons was not drained with the waivers of {verdict}")
    drained = time.monotonic() + DRAINED_SECONDS
    if not shop.short:
        _remove(shop, unused, drained)

    shop.begin("outage pages")
    caller = Connection(registry, registry.nodes[0], registry.token)

    def asks_and_is_paged() -> bool:
        caller.request("/v1/services/refunds/instances")
        return _finds('ALERTS{alertname="TagbahnCallersUnmet", alertstate="firing", service="refunds"}')

    asks_and_is_paged()
    crashing.process.kill()
    machine.wait_until("the outage of refunds pages", asks_and_is_paged)
    if shop.short:
        _remove(shop, unused, drained)
    if _finds('count_over_time(ALERTS{alertstate="firing", service="coupons"}[1h])'):
        shop.fail("the retirement of coupons raised an alert")
    if _finds('count_over_time(ALERTS{alertstate="firing", service="exchange"}[1h])'):
        shop.fail("a provider that the callers' query no longer selects raised an alert")
    prometheus.terminate()


def _remove(shop: Shop, instance: Instance, moment: float) -> None:
    time.sleep(max(0, moment - time.monotonic()))
    shop.deregister(instance)
    instance.process.kill()


def _check_refusal(shop: Shop, caller: Caller) -> None:
    """The caller must be enough to keep the service that it uses, even if all other names are waived."""
    registry = shop.registry
    service = "cards"
    if INTERFACES.get(caller.name) == "dns":
        # These share their interface too, so each gets a service that no other calls.
        service = f"only-{caller.name}"
        shop.deploy(service)
        caller.await_target(service)
    _, verdict = _drain(registry, service)
    own = _names_of(caller, verdict, registry)
    code, alone = _drain(registry, service, objectors(verdict) - own, allow_incomplete=True)
    if code != REFUSED or not _names_of(caller, alone, registry):
        raise RuntimeError(f"{caller.name} did not keep {service}: {verdict}")
    shop.rows[-1].notes.append(f"{caller.name} kept {service} as {', '.join(sorted(own))}")


def _names_of(caller: Caller, verdict: Any, registry: Registry) -> set[str]:
    """Returns the names under which a verdict lists the caller."""
    distinct = {*CALLERS, *ADDRESSES.values()}
    rows = verdict["strandedCallers"]
    if caller.name == "eureka":
        return {doubt["caller"] for doubt in verdict.get("doubts", []) if "caller" in doubt} - distinct
    # A token takes the place of the address.
    interface = "consul" if caller.name == "traefik" and registry.secured else INTERFACES.get(caller.name)
    if interface:
        return {row["caller"] for row in rows if row["interface"] == interface} - distinct
    return {row["caller"] for row in rows} & {caller.name, ADDRESSES.get(caller.name)}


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


def objectors(verdict: Any) -> set[str]:
    return {each["caller"] for each in [*verdict["strandedCallers"], *verdict.get("doubts", [])] if "caller" in each}


def _start_prometheus(registry: Registry) -> machine.Process:
    program = machine.HERE / "target/programs/bin/prometheus"
    token = {"authorization": {"credentials": registry.token}} if registry.secured else {}
    scraped = {"metrics_path": "/metrics/services", "static_configs": [{"targets": [BALANCER]}], **token}
    discovered = {
        "consul_sd_configs": [{"server": balancer_for("prometheus"), "refresh_interval": "2s", **token}],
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
