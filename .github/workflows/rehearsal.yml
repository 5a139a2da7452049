# SPDX-License-Identifier: Apache-2.0
#
# Runs the whole rehearsal once a week. Every push runs only its short form.
name: Rehearsal

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  rehearsal:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The rehearsal installs Debian's packages as root, and creates network namespaces.
    container:
      image: node:20-bookworm
      options: --init --privileged
    env:
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade starts from the last release, which is built from its commit.
          fetch-depth: 0
          persist-credentials: false
      - name: Let Git use the checkout, which belongs to another user
        run: git config --global --add safe.directory '*'
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: ./mvnw --batch-mode package -DskipTests -Pintegrations
      - run: tests/rehearsal/run
