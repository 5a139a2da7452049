# SPDX-License-Identifier: Apache-2.0
"""A worker of gunicorn. It creates a file in WORKERS once it has registered."""

import atexit
import os
from pathlib import Path

import flask
import tagbahn

registry = tagbahn.Client()
atexit.register(registry.close)
name, pid = os.environ["SERVICE"], str(os.getpid())
registry.register(name, os.environ["ADDRESS"], id=name, metadata={"pid": pid}, lease_seconds=int(os.environ["LEASE"]))
Path(os.environ["WORKERS"], pid).touch()
app = flask.Flask(__name__)


@app.get("/")
def find_itself():
    return flask.jsonify(registry.discover(name).pick())
