# SPDX-License-Identifier: Apache-2.0
"""The periods in which docs/consistency.md lets a node refuse lookups.

Only a fault that the rehearsal causes begins one. A node can shorten it by becoming ready, but cannot extend it.
"""

import math
import time
from dataclasses import dataclass

# The handover may take ten seconds. The rest is for closing the node on a busy machine.
STOP_SECONDS = 30
# From the start of a JVM until it listens, while other JVMs start on the same cores.
LAUNCH_SECONDS = 90
# From then on, or from the end of a pause, until it has joined and caught up.
JOIN_SECONDS = 20
# A node that resumes passes its readiness check for this long, even if its copies are outdated.
RESUME_SECONDS = 5


@dataclass
class _Period:
    began: float
    ended: float = math.inf


class Outages:
    """When one node was stopping, down, paused, starting, or waiting for a majority."""

    def __init__(self) -> None:
        self._periods: list[_Period] = []

    def begin(self) -> None:
        self._periods.append(_Period(time.monotonic()))

    def end_within(self, seconds: float) -> None:
        for period in self._periods:
            period.ended = min(period.ended, time.monotonic() + seconds)

    def overlap(self, began: float, ended: float) -> bool:
        return any(period.began <= ended and began <= period.ended for period in self._periods)
