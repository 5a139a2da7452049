# SPDX-License-Identifier: Apache-2.0
"""What an operator does to the services, with the commands that the guides give."""

import re
import shlex
import time
from collections.abc import Sequence

import machine
from callers import CALLERS, eureka_properties, spring, tagbahn_properties
from registry import LEASE_SECONDS
from shop import Instance, Shop
from traffic import Flow

RELEASE_GUIDE = "release-gradually.md"
RAMP_UP_SECONDS = 10
# The slowest caller is Traefik, which polls every 3 s and applies changes every 2 s. The rest is for a busy machine.
REFRESH_SECONDS = 10
DRAIN_SECONDS = 5
SHARE_TOLERANCE = 1 / 5
# A sample grows in rounds until its share is within the tolerance. After the last round, the tolerance is more than
# four standard deviations of a caller that chooses at random.
EXPECTED_CALLS_PER_ROUND = 50
ROUNDS_MAX = 10


def canary(shop: Shop) -> None:
    raise_old_version, give_half, *_ = _commands(RELEASE_GUIDE, "Release a new version")
    roll_back, *_ = _commands(RELEASE_GUIDE, "Roll back")

    shop.begin("canary at 5%")
    stable = _keep_one_instance(shop)
    shop.registry.operate(*raise_old_version)
    new = shop.deploy("cards", version=2)
    if not shop.short:
        _check_share(shop, new, 0.05)

    shop.begin("canary at 50%")
    shop.registry.operate(*give_half)
    shop.await_calls(new)
    _check_share(shop, new, 0.5)

    shop.begin("canary rolled back")
    shop.registry.operate(*roll_back)
    _check_move(shop, shop.flows_to("cards", "payment"), stable.name)
    _restore_cards(shop, new)


def move_concept(shop: Shop) -> None:
    weigh_cards, weigh_wallet, stop_cards = _commands(RELEASE_GUIDE, "Move a concept to another service")

    shop.begin("concept at 25%")
    _keep_one_instance(shop)
    shop.registry.operate(*weigh_cards)
    wallet = shop.deploy("wallet")
    shop.registry.operate(*weigh_wallet)
    _check_share(shop, wallet, 0.25)

    # Weight 0 also stops the calls by name, so the guide moves those callers first.
    by_name = shop.flows_to("cards")
    for flow in by_name:
        flow.stop()
    shop.begin("concept moved")
    shop.registry.operate(*stop_cards)
    _check_move(shop, shop.flows_to("payment"), wallet.name)
    _restore_cards(shop, wallet)
    for flow in by_name:
        shop.add_flow(flow.caller, flow.target)


def migration(shop: Shop) -> None:
    """Moves a caller, and then a service, from Eureka's starter to the Spring library. Their code stays the same."""
    registry = shop.registry
    before, after = CALLERS["eureka"], CALLERS["spring"]
    (drain,) = _commands("migration.md", "Move to the Spring library")
    targets = ["parcels", "shipping"]

    shop.begin("migration of callers")
    for caller in before, after:
        if caller not in shop.callers:
            caller.start(registry)
    version = {"eureka.instance.metadata-map.version": 1}
    old = spring("parcels-eureka", 7101, "eureka", {**eureka_properties(registry, "parcels"), **version})
    old_flows = [shop.add_flow(before, target) for target in targets]
    # The first request counts too, so the migrated caller gets no time to find its targets.
    after.await_target("cards")
    flows = [Flow(after, target) for target in targets]
    shop.flows += flows
    shop.await_flows([*old_flows, *flows], "call parcels-eureka", lambda answers: answers.count("parcels-eureka") >= 5)
    for flow in old_flows:
        flow.stop()

    shop.begin("migration of services")
    new = spring("parcels-tagbahn", 7102, "spring", tagbahn_properties(registry, "parcels"))
    shop.await_flows(flows, "call parcels-tagbahn", lambda answers: "parcels-tagbahn" in answers)
    registry.operate(*("parcels" if word == "cards" else word for word in drain))
    time.sleep(DRAIN_SECONDS)
    old.terminate()
    _check_move(shop, flows, "parcels-tagbahn")
    for flow in flows:
        flow.stop()
    new.terminate()


def _commands(page: str, heading: str) -> list[list[str]]:
    """Returns the arguments of the set-weight and set-status commands in a section of a guide."""
    guide = (machine.ROOT / "docs/guides" / page).read_text()
    section = guide.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return [shlex.split(command) for command in re.findall(r"(?m)^(?:\$ )?tagbahn (set-.*)", section)]


def _keep_one_instance(shop: Shop) -> Instance:
    """The guide's weights are for one instance of the old version."""
    spare = shop.cards.pop()
    shop.withdraw([spare], shop.cards[0])
    return shop.cards[0]


def _restore_cards(shop: Shop, extra: Instance) -> None:
    """Returns to two instances of cards with their own weights."""
    shop.registry.operate("set-weight", shop.cards[0].id, "--clear")
    shop.cards.append(shop.deploy("cards"))
    shop.withdraw([extra], shop.cards[1])


def _check_share(shop: Shop, instance: Instance, share: float) -> None:
    time.sleep(RAMP_UP_SECONDS + 2)
    measured = []
    for flow in shop.flows_to("payment"):
        if flow.caller.follows_weights:
            began = time.monotonic()
            for _ in range(ROUNDS_MAX):
                flow.burst(round(EXPECTED_CALLS_PER_ROUND / share))
                answers = flow.answers(began)
                actual = answers.count(instance.name) / max(1, len(answers))
                if abs(actual - share) <= SHARE_TOLERANCE * share:
                    break
            else:
                shop.fail(f"{flow} sent {actual:.1%} of {len(answers)} calls to {instance.name}, not {share:.0%}")
            measured.append(f"{flow.caller.name} {actual:.1%}")
    if measured:
        shop.rows[-1].notes.append(", ".join(measured))


def _check_move(shop: Shop, flows: Sequence[Flow], new: str) -> None:
    """Checks that the calls go only to the new instance, from the callers' refresh until three leases have passed."""
    refreshed = time.monotonic() + REFRESH_SECONDS
    time.sleep(3 * LEASE_SECONDS + 2)
    for flow in flows:
        answers = flow.answers(refreshed)
        if set(answers) != {new}:
            shop.fail(f"{flow} sent {answers.count(new)} of {len(answers)} calls to {new}, instead of all")
