name: Long runs

on:
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        # One job for each step, because all together would exceed a job's time limit.
        step: [tests, soaks, acls, upgrade, chaos, fill, failover, calm, services, s3, registry, tracing, suite, release, environments]
    container:
      image: debian:12
      options: --init --shm-size=2g
    env:
      LANG: C.UTF-8
    steps:
      - run: >-
          apt-get update -qq && apt-get install -y -qq --no-install-recommends
          ca-certificates git gnupg maven openjdk-17-jdk-headless procps sqlite3
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade builds the last release
          persist-credentials: false
      - run: git config --system --add safe.directory '*' && .ci/install
      - if: matrix.step == 's3'
        uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-root-path: /opt/micromamba
          environment-name: s3
          create-args: -c conda-forge seaweedfs
      - run: .ci/long ${{ matrix.step }}
        env:
          WEED: /opt/micromamba/envs/s3/bin/weed
          HOME: /root # where Maven keeps its repository
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ matrix.step }}
          path: '**/target/**/*-reports'
