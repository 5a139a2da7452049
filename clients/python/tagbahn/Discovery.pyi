# SPDX-License-Identifier: Apache-2.0
# This module is generated from the IDL, and the Thrift compiler writes no annotations.
from typing import Any

def __getattr__(name: str) -> Any: ...
