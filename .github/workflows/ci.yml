name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  verify:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      # .ci/run installs Debian's packages. Tests kill processes, which an init must reap.
      image: debian:12
      options: --init --shm-size=2g
    env:
      LANG: C.UTF-8
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git maven openjdk-17-jdk-headless procps
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: '**/target/**/*-reports'

  quick:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        include:
          - {os: ubuntu-latest, java: 21}
          - {os: ubuntu-latest, java: 25}
          - {os: macos-latest, java: 21}
          # The last JDK whose default charset is not UTF-8 there.
          - {os: windows-latest, java: 17}
    defaults:
      run:
        # Git Bash on Windows.
        shell: bash
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
      - run: examples/run word-count
      - if: ${{ !cancelled() }}
        run: mvn -B test
