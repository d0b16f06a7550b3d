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

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/install uses Debian's packages. Some tests need root, network namespaces, and an init that reaps orphans.
    container:
      image: debian:12
      options: --init --privileged --shm-size 1g
    env:
      LANG: C.UTF-8
    steps:
      # Node.js 26 needs libatomic1.
      - name: Install Git and basic tools
        run: |
          apt-get update -q
          apt-get install -y -q --no-install-recommends bzip2 ca-certificates curl git libatomic1 procps unzip
          git config --system --add safe.directory '*'
      - uses: actions/checkout@v5
        with:
          # The tests build the previous release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Test
        # Actions sets another HOME in a container, but Maven keeps its repository in the home of the user.
        run: HOME=/root .ci/run

  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Rehearse a release
        run: .ci/bundle
      - name: Build and run the example image
        run: |
          docker build --file dist/src/main/examples/Containerfile --tag highlander target/release
          docker run --rm --entrypoint highlander highlander --version
