# SPDX-License-Identifier: Apache-2.0
"""A worker of uvicorn. It creates a file in WORKERS once it has registered."""

import os
from contextlib import asynccontextmanager
from pathlib import Path

import tagbahn
from fastapi import FastAPI, Request

name, pid = os.environ["SERVICE"], str(os.getpid())


@asynccontextmanager
async def lifespan(_app):
    async with tagbahn.AsyncClient() as registry:
        lease_seconds = int(os.environ["LEASE"])
        await registry.register(
            name, os.environ["ADDRESS"], id=name, metadata={"pid": pid}, lease_seconds=lease_seconds
        )
        Path(os.environ["WORKERS"], pid).touch()
        yield {"registry": registry}


app = FastAPI(lifespan=lifespan)


@app.get("/")
async def find_itself(request: Request) -> tagbahn.Instance:
    return (await request.state.registry.discover(name)).pick()
