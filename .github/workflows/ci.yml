name: CI

on:
  push:
    branches: [main, "release/**"]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        # A change gets the budget. Every week, before a release and on request, nothing is left out.
        command: >-
          ${{ fromJSON((github.event_name == 'pull_request' || github.event_name == 'push' && github.ref == 'refs/heads/main')
          && '[".ci/run"]' || '[".ci/run --all", "bin/test --all"]') }}
    # The tests install Debian's packages, and some of them create namespaces.
    container:
      image: debian:12
      options: --privileged --init
    env:
      LANG: C.UTF-8
      QUORUM_TEST_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
    steps:
      - name: Install a JDK, Maven and Python
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends bzip2 ca-certificates curl git maven openjdk-17-jdk procps python3
          # Debian's Maven is too old for the build, and only fetches its successor.
          (cd /tmp && mvn -q -B dependency:unpack -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin -DoutputDirectory=/opt)
          echo /opt/apache-maven-3.10.3/bin >>"$GITHUB_PATH"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - name: Remember whose turn it is
        if: startsWith(matrix.command, '.ci/run')
        uses: actions/cache@v4
        with:
          path: ~/.cache/quorum/turns
          key: turns-${{ github.run_id }}
          restore-keys: turns-
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Trust the checkout, which another user owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: ${{ matrix.command }}
