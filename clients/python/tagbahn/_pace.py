# SPDX-License-Identifier: Apache-2.0
"""Tells a busy node from a frozen one."""

INTERVAL_SECONDS_MIN = 1.0
INTERVAL_SECONDS_MAX = 5.0


class PingPace:
    """How often to ping a node, and how long to wait for the response. Thread-safe: the last sample wins.

    A frozen node stops responding suddenly, while a busy one responds ever more slowly. The pace therefore follows the
    latest round trips: it slows down at once, and recovers gradually. A node with many connections also asks for a
    slower pace.
    """

    def __init__(self) -> None:
        self.interval_seconds = INTERVAL_SECONDS_MIN

    @property
    def timeout_seconds(self) -> float:
        return 2 * self.interval_seconds

    @property
    def busy_silence_seconds(self) -> float:
        """How long the node may be silent because it is busy, which is zero if it has shown no sign of that."""
        return self.timeout_seconds if self.interval_seconds > INTERVAL_SECONDS_MIN else 0

    def responded(self, round_trip_seconds: float, requested_seconds: float) -> None:
        self._set(max(0.75 * self.interval_seconds, 2 * round_trip_seconds, requested_seconds))

    def timed_out(self, waited_seconds: float) -> None:
        self._set(max(self.interval_seconds, 2 * waited_seconds))

    def _set(self, seconds: float) -> None:
        self.interval_seconds = min(INTERVAL_SECONDS_MAX, max(INTERVAL_SECONDS_MIN, seconds))
