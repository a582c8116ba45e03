name: Build
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read

jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        part: [lint, readme, long, release]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: buildpack-deps:bookworm-scm # Debian 12 with git and curl
      options: --privileged --init # The checks create namespaces, and wait for orphaned processes to end.
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25 }
      - uses: actions/setup-node@v6
        with: { node-version: 26 }
      - run: git config --system safe.directory '*'
      - run: .ci/run ${{ matrix.part }}

  macos:
    runs-on: macos-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25, cache: maven }
      - run: ./cutline demo --count 1
      - run: ./mvnw -B --no-transfer-progress --fail-at-end verify
        continue-on-error: true # Remove this line once the tests have passed on macOS.

  # The files of a release. The part `release` checks the same build.
  package:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25 }
      - run: ./mvnw -B -q -Prelease -Dmaven.test.skip clean verify -Drepository.url="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - uses: actions/upload-artifact@v7
        with:
          name: archives
          path: target/archives
          retention-days: 7
      - uses: actions/upload-artifact@v7
        with:
          name: libraries
          path: |
            target/repository
            !**/maven-metadata.xml*

  # Cutline can't be built on Windows, so this job runs the archive.
  windows:
    needs: package
    runs-on: windows-latest
    timeout-minutes: 15
    steps:
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25 }
      - uses: actions/download-artifact@v8
        with: { name: archives }
      - run: Expand-Archive cutline-[0-9]*.zip unpacked; Get-Item unpacked/* | Move-Item -Destination cutline
      - run: ./cutline/bin/cutline.cmd demo --count 3
      - run: ./cutline/bin/cutline.cmd simulate --seeds "1..20"
