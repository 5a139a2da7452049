# SPDX-License-Identifier: Apache-2.0
"""The scenarios of run-kubelet, which starts this program beside the cluster."""

import itertools
import json
import os
import select
import signal
import sys
import threading
import time
import traceback
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from chart_testing import CHART, NAMESPACE, Json, check, is_ready, kubectl, run, secrets, until
from guide import Guide, blocks
from images import load_images
from shop import Shop, address_of, await_rollout, keep_logs, nodes, pods
from traffic import CALLS_PER_SECOND, connect_to_registry, post, request

# These parts are not in the guide's example. The label is the one that Kubernetes 1.35 copies from a pod's machine.
FURTHER_VALUES = """
dns: {enabled: true, namespaces: [shop]}
metrics: {enabled: true}
nodes: {podLabels: {topology.kubernetes.io/zone: zone-1}}
"""
FLOOD_CONNECTIONS = 4
FLOOD_REQUESTS_MAX = 200_000
FLOOD_REFUSALS = 2_000


def install(guide: Guide) -> None:
    members = guide.follow("Install").rpartition("rolling update complete")[2]
    check(f"the guide installs three nodes of the {guide.tag} build", members.lower().count("alive") == 3)


def open_shop(work: Path, upgrades: bool) -> Shop:
    if upgrades:
        guide = Guide(work / "reader", "previous", str(work / "builds/previous/share/helm/tagbahn"))
        # A new installation of this build must work too. Both spend most of their time waiting.
        with ThreadPoolExecutor() as pool:
            list(pool.map(install, (guide, Guide(work / "new-reader", namespace="new"))))
        kubectl("delete", "namespace", "new", "--wait=false")
    else:
        guide = Guide(work / "reader")
        install(guide)
    shop = Shop(guide)
    guide.follow("Run the payments")
    for namespace in (NAMESPACE, "shop"):
        # The API server warns about the existing pods that fall short, and refuses new ones.
        kubectl(
            "label", "--warnings-as-errors", "namespace", namespace, "pod-security.kubernetes.io/enforce=restricted"
        )
    shop.start_traffic("the checkout", address_of("checkout", "shop"))
    command, receipt = blocks("Run the payments", "console")[0].removeprefix("$ ").splitlines()
    check("the guide's payment succeeds", guide.shell(command).strip() == receipt)
    check("a lookup without a token is refused", shop.api("GET", "/v1/services/acme/instances", token="")[0] == 401)
    for name in ("globex", "checkout"):
        token = (guide.directory / f"{name}.token").read_text().strip()
        impostor = {"service": "acme", "host": "198.18.2.250", "port": 80}
        check(f"the token of {name} cannot register acme", shop.api("POST", "/v1/instances", impostor, token)[0] == 403)
    return shop


def uids(selected: list[Json]) -> set[str]:
    return {pod["metadata"]["uid"] for pod in selected}


def replace_nodes(shop: Shop, action: Callable[[], object]) -> None:
    before = uids(nodes())
    action()
    shop.await_nodes(3)
    check("every node has a new pod", not before & uids(nodes()))
    until("acme is registered", lambda: acme()["status"]["podIP"] in shop.api("GET", "/v1/services/acme/instances")[1])


def upgrade(shop: Shop) -> None:
    """Upgrades the nodes and the chart from the last release."""
    keys = secrets()
    shop.guide.chart = CHART
    replace_nodes(shop, lambda: shop.upgrade("image.tag=current"))
    check(
        "the nodes run this build", all(pod["spec"]["containers"][0]["image"].endswith(":current") for pod in nodes())
    )
    check("the keys survive", secrets() == keys)


def roll_nodes(shop: Shop) -> None:
    """Adds the router and the importer, whose new tokens roll the nodes. Later scenarios also call the router."""

    def add_parts() -> None:
        values = blocks("Add optional parts", "yaml")[0].replace("COMMIT", "current")
        (shop.guide.directory / "values.yaml").write_text(values + FURTHER_VALUES)
        shop.guide.follow("Add optional parts")
        await_rollout("deployment/tagbahn-router")
        await_rollout("deployment/tagbahn-importer")
        shop.start_traffic("the router", address_of("tagbahn-router"))

    replace_nodes(shop, add_parts)
    for part in ("router", "importer"):
        for pod in pods(f"--selector=app.kubernetes.io/name=tagbahn-{part}"):
            log = kubectl("logs", pod["metadata"]["name"])
            check(f"the {part} said once that it waits", log.count("waiting for the registry to accept the token") == 1)
    check("the router finds a concept", post(address_of("tagbahn-router"), "/charge?currency=EUR").is_paid())
    instance = {"service": "cards", "host": "198.18.2.250", "port": 80}
    refusal = shop.api("POST", "/v1/instances", instance, shop.token_of("router"))
    check("the router's token cannot register", "may not register" in refusal[1])
    checkout = pods("--selector=app=checkout", namespace="shop")[0]["status"]["podIP"]
    answer = run("dig", "+short", f"@{address_of('tagbahn-dns')}", "checkout.service.shop.ns.tagbahn")
    check("DNS answers with the imported pod", answer.strip() == checkout)
    status, metrics = shop.api("GET", "/metrics", token=shop.token_of("metrics"))
    check("the metrics token reads metrics by namespace", status == 200 and 'namespace="shop"' in metrics)
    check("the nodes know their zone", shop.operate("members").count("zone-1") == 3)


def acme() -> Json:
    [pod] = pods("--selector=app=acme", namespace="shop")
    return pod


def replace_pod(name: str, action: Callable[[Json], object]) -> None:
    [old] = pods(f"--selector=app={name}", namespace="shop")
    action(old)

    def is_replaced() -> bool:
        current = pods(f"--selector=app={name}", namespace="shop")
        return len(current) == 1 and is_ready(current[0]) and uids(current) != uids([old])

    until(f"a new pod has replaced {name}", is_replaced)


def roll_provider(_: Shop) -> None:
    """Rolls the only pod of the cheapest provider."""
    replace_pod("acme", lambda _: kubectl("rollout", "restart", "deployment/acme", namespace="shop"))


def evict(_: Shop) -> None:
    """Evicts that pod."""

    def send_eviction(pod: Json) -> None:
        name = pod["metadata"]["name"]
        eviction = json.dumps({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}})
        kubectl("create", "--raw", f"/api/v1/namespaces/shop/pods/{name}/eviction", "-f", "-", stdin=eviction)

    replace_pod("acme", send_eviction)


def kill(shop: Shop) -> None:
    """Kills that pod with SIGKILL, and takes its address away. Only the calls in flight may fail."""
    times: list[float] = []

    def kill_process(pod: Json) -> None:
        container = pod["status"]["containerStatuses"][0]["containerID"].rpartition("/")[2]
        tasks = [line.split() for line in run("ctr", "--namespace", "k8s.io", "tasks", "list").splitlines()]
        process = os.pidfd_open(next(int(task[1]) for task in tasks if task[0] == container))
        times.append(time.time())
        signal.pidfd_send_signal(process, signal.SIGKILL)
        assert select.select([process], [], [], 60)[0], "the provider has survived SIGKILL"
        times.append(time.time())
        os.close(process)
        kubectl("delete", "pod", pod["metadata"]["name"], "--force", "--grace-period=0", namespace="shop")

    replace_pod("acme", kill_process)
    # Until its lease expires, the dead instance is listed at an address that no longer answers.
    until(
        "its lease has expired",
        lambda: len(json.loads(shop.api("GET", "/v1/services/acme/instances")[1])["instances"]) == 1,
    )
    killed, gone = times
    # A call that is sent while the closed connection's last packet is under way is in flight too.
    shop.check_calls(lambda call: call.ended >= killed and call.sent <= gone + 1 / CALLS_PER_SECOND)


def roll_checkout(_: Shop) -> None:
    """Rolls the checkout, which the router finds through the importer."""
    replace_pod("checkout", lambda _: kubectl("rollout", "restart", "deployment/checkout", namespace="shop"))


def resize(shop: Shop, *counts: int) -> None:
    durable = {"service": "books", "host": "198.18.2.250", "port": 80, "persistent": True}
    for count in counts:
        kept = uids(nodes()[:count])
        shop.upgrade(f"nodes.replicas={count}")
        shop.await_nodes(count)
        check("no other node has stopped", kept <= uids(nodes()))
        check(f"{count} nodes are alive", shop.operate("members").lower().count("alive") == count)
        until("a majority accepts a change", lambda: shop.api("POST", "/v1/instances", durable)[0] == 201)


def scale(shop: Shop) -> None:
    """Scales the nodes from three to five and back."""
    resize(shop, 5, 3)


def shrink(shop: Shop) -> None:
    """Scales the nodes to one, three, two and three."""
    resize(shop, 1, 3, 2, 3)


def delete_nodes(shop: Shop) -> None:
    """Deletes all nodes at once, and rolls the cheapest provider when they are back."""
    replace_nodes(shop, lambda: kubectl("delete", "pods", "--selector=app.kubernetes.io/name=tagbahn"))
    # A checkout that has merely kept its last hosts would lose these calls.
    roll_provider(shop)


def flood(shop: Shop) -> None:
    """Registers instances beside the payments until the nodes have refused thousands."""
    token = shop.operate("token create --allow register").strip()
    address, authority = address_of("tagbahn"), (shop.guide.directory / "ca.pem").read_text()
    numbers = itertools.count()
    accepted: list[int] = []
    refusals: list[str] = []
    others: list[tuple[int, str]] = []

    def register() -> None:
        connection = connect_to_registry(address, authority)
        while len(refusals) < FLOOD_REFUSALS > len(others) and (number := next(numbers)) < FLOOD_REQUESTS_MAX:
            subject = f"<https://shop.example/ns#item-{number}>"
            tags = [f'{subject} <https://shop.example/ns#property-{each}> "{number}-{each}"' for each in range(20)]
            instance = {"service": f"item-{number}", "host": "198.18.2.250", "port": 80, "leaseMillis": 3_600_000}
            status, body = request(connection, "POST", "/v1/instances", token, json.dumps(instance | {"tags": tags}))
            if status == 201:
                accepted.append(number)
            elif status == 503 and "limits.bytes" in body:
                refusals.append(body)
            else:
                others.append((status, body))

    with ThreadPoolExecutor(FLOOD_CONNECTIONS) as pool:
        for client in [pool.submit(register) for _ in range(FLOOD_CONNECTIONS)]:
            client.result()
    print(f"    {len(others)} other errors, such as {others[:1]}" if others else "    no other errors")
    check(
        f"the nodes accepted {len(accepted)} instances, and refused {len(refusals)}",
        accepted and len(refusals) >= FLOOD_REFUSALS,
    )
    check(
        "an operator can still run a command in a full node's pod", shop.operate("members").lower().count("alive") == 3
    )
    check("the nodes are still ready", all(map(is_ready, nodes())))


# They always run in this order. The flood is last, because it leaves the registry full.
SCENARIOS: dict[str, Callable[[Shop], None]] = {
    scenario.__name__.replace("_", "-"): scenario
    for scenario in (upgrade, roll_nodes, roll_provider, evict, kill, roll_checkout, scale, shrink, delete_nodes, flood)
}
DEFAULT = [name for name in SCENARIOS if name != "shrink"]


def main(names: list[str]) -> None:
    work, start = Path.cwd(), time.monotonic()
    threading.Thread(target=keep_logs, args=(work,), daemon=True).start()

    def announce(step: str) -> None:
        print(f"== {step}, at {time.strftime('%T', time.gmtime())} after {time.monotonic() - start:.0f} s")

    announce("images")
    load_images(work)
    announce("install")
    shop = open_shop(work, "upgrade" in names)
    for name in names:
        announce(name)
        SCENARIOS[name](shop)
        shop.await_acme()
        shop.check_calls()
        shop.check_pods()
    announce("done")


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except Exception:
        traceback.print_exc()
        Path("events.log").write_text(kubectl("events", "--all-namespaces"))
        print(kubectl("get", "pods", "--all-namespaces", "--output=wide"))
        os._exit(1)
    # The traffic's threads never end by themselves.
    os._exit(0)
