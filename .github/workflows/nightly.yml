name: Nightly
on:
  schedule:
    - cron: 17 2 * * *
  workflow_dispatch:
permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v6
      - id: list
        run: echo "jobs=$(verification/nightly | jq -cnR '[inputs | split(":")[0]]')" >>"$GITHUB_OUTPUT"

  run:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(needs.list.outputs.jobs) }}
    runs-on: ubuntu-latest
    timeout-minutes: 240
    container: # As in build.yml.
      image: buildpack-deps:bookworm-scm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v6
        with: { fetch-depth: 0 } # The job compatibility builds an earlier release.
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25 }
      - run: git config --system safe.directory '*'
      - run: .ci/packages gcc iptables jq libc6-dev libnetfilter-queue-dev
      - run: .ci/packages firefox-esr librsvg2-bin
        if: matrix.job == 'firefox'
      - run: verification/nightly ${{ matrix.job }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ${{ matrix.job }}
          path: |
            library/*/target/pit-reports
            verification/fuzz/target/crash-*
          if-no-files-found: ignore
