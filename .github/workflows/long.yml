name: Long runs

on:
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        run: echo "steps=$(.ci/long --list | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  long:
    needs: list
    runs-on: ubuntu-latest
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        # One job for each step, because all together would exceed a job's time limit.
        step: ${{ fromJSON(needs.list.outputs.steps) }}
    container:
      image: debian:12
      options: --init --shm-size=2g
    env:
      LANG: C.UTF-8
    steps:
      - run: >-
          apt-get update -qq && apt-get install -y -qq --no-install-recommends
          ca-certificates git gnupg procps sqlite3
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the upgrade builds the last release
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: git config --system --add safe.directory '*' && .ci/install
      - if: matrix.step == 's3'
        uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-root-path: /opt/micromamba
          environment-name: s3
          create-args: -c conda-forge seaweedfs
      - run: .ci/long --full ${{ matrix.step }}
        env:
          WEED: /opt/micromamba/envs/s3/bin/weed
          HOME: /root # where Maven keeps its repository
      - name: No step may be skipped here
        run: if grep skipped target/long/results.txt; then exit 1; fi
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-reports-${{ matrix.step }}
          path: |
            **/target/**/*-reports
            target/long
