# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Starts a node that requires tokens, for following a guide. From the root of a source tree or of the archive, run:
#
#   source examples/shop/start-node.sh
#
# The shell moves to a new temporary directory, and the node becomes its background job. Later commands use the
# operator's token, which has full access, and $shop is the directory of this file.
export shop=$PWD/examples/shop
cd "$(mktemp -d)" || return
tagbahn serve --data-dir data --set access.mode=tokens >node.log 2>&1 &
until grep -qs '^ready' node.log; do
  if ! kill -0 $! 2>/dev/null; then
    cat node.log >&2
    return 1
  fi
  sleep 1
done
tagbahn token bootstrap --data-dir data --out operator.token || return
export TAGBAHN_TOKEN_FILE=operator.token
# The node accepts the token within a second.
until tagbahn members >/dev/null 2>&1; do sleep 1; done
