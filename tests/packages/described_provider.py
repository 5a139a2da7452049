# SPDX-License-Identifier: Apache-2.0
"""Registers with the options in the first line of its input, applies the others as updates, and prints each outcome."""

import asyncio
import json
import sys

import tagbahn


async def main(name, address):
    registration = None
    async with tagbahn.AsyncClient(timeout_seconds=30) as registry:
        for line in sys.stdin:
            try:
                if registration:
                    await registration.update(**json.loads(line))
                else:
                    registration = await registry.register(name, address, id=name, **json.loads(line))
                print(registration.state, flush=True)
            except tagbahn.RegistryError as error:
                print(f"{type(error).__name__}: {error}", flush=True)


asyncio.run(main(*sys.argv[1:]))
