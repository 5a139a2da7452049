# SPDX-License-Identifier: Apache-2.0
#
# Runs each stage of .ci/run in full, as a job of its own. Add new checks to that script, not here.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

# The runners stay on Ubuntu 24.04 until actionlint, which checks this file, knows a later one.
jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      stages: ${{ steps.list.outputs.stages }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        run: |
          stages=$(.ci/run --list | jq --null-input --raw-input --compact-output '[inputs]')
          echo "stages=$stages" >>"$GITHUB_OUTPUT"

  stage:
    name: ${{ matrix.stage }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The stages install Debian's packages as root, and some tests create network namespaces.
    # The stages that start container engines also create control groups, and need a /tmp that is not an overlay.
    container:
      # Debian 13 has no python3-consul2, and moves the Docker client out of the package that tests/docker unpacks.
      image: node:26-bookworm
      options: >-
        --init --privileged
        ${{ contains(fromJSON('["docker", "swarm", "kubernetes"]'), matrix.stage) && '--cgroupns host --volume /tmp' || '' }}
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.list.outputs.stages) }}
    env:
      LANG: C.UTF-8
      STAGE: ${{ matrix.stage }}
    steps:
      - uses: actions/checkout@v7
        with:
          # A test upgrades the packages of the last release.
          fetch-depth: 0
          persist-credentials: false
      - name: Let Git use the checkout, which belongs to another user
        run: git config --global --add safe.directory '*'
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/run "$STAGE"

  # The stage docker uses stand-ins for the base images. This job pulls the real ones, on the runner's engine.
  base-images:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: .ci/check-image docker
      - run: tests/compose/run --docker
