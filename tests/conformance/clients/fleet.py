# SPDX-License-Identifier: Apache-2.0
"""The Python clients of bench/overload. For each line of input, it prints how many of them have a confirmed lease."""

import logging
import sys

import tagbahn

clients, lease_seconds = map(int, sys.argv[1:])
logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")
registrations = []
for number in range(clients):
    registry = tagbahn.Client()
    registrations.append(registry.register(f"service-{number}", "127.0.0.1:9001", lease_seconds=lease_seconds))
    registry.watch(f"service-{(number + 1) % clients}")
for _ in sys.stdin:
    print(sum(registration.state == "registered" for registration in registrations), flush=True)
