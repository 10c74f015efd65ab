# Checked with actionlint. It has never run on GitHub.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # For a change, .ci/run. At night, every suite and the long tests.
  plan:
    runs-on: ubuntu-24.04
    outputs:
      commands: ${{ steps.plan.outputs.commands }}
    steps:
      - uses: actions/checkout@v5
      - id: plan
        run: |
          case $GITHUB_EVENT_NAME in
            push | pull_request) commands='[".ci/run"]' ;;
            *) commands=$(./verify --help | sed -n 's/^Suites: //p' | jq -Rc 'split(" ") + ["long"] | map("./verify " + .)') ;;
          esac
          echo "commands=$commands" >>"$GITHUB_OUTPUT"

  test:
    needs: plan
    name: ${{ matrix.command }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(needs.plan.outputs.commands) }}
    # The scripts install Debian's packages, and some tests create network namespaces.
    container:
      image: debian:13
      options: --init --privileged
    env:
      LANG: C.UTF-8
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates curl bzip2 procps
      - uses: actions/checkout@v5
        with:
          # The mixed-version tests build the released commits.
          fetch-depth: 0
      # Maven takes its home from the account, and a container job changes only $HOME.
      - run: echo "MAVEN_CACHE=$(getent passwd "$(id -u)" | cut -d ':' -f 6)/.m2/repository" >>"$GITHUB_ENV"
      - uses: actions/cache@v4
        with:
          path: ${{ env.MAVEN_CACHE }}
          key: maven-${{ matrix.command }}-${{ hashFiles('**/pom.xml') }}
          restore-keys: |
            maven-${{ matrix.command }}-
            maven-
      - uses: actions/cache@v4
        with:
          path: testing/coordinators/target/released-*/incumbent.jar
          key: released-${{ matrix.command }}-${{ hashFiles('testing/coordinators/src/**/ReleasedJar.java') }}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: sh -c "$COMMAND"
        env:
          COMMAND: ${{ matrix.command }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ strategy.job-index }}
          path: |
            target/verify
            **/target/surefire-reports

  # Without JAVA_HOME, as on most laptops.
  macos:
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: env -u JAVA_HOME ./incumbent demo
      - run: env -u JAVA_HOME ./verify

  windows:
    runs-on: windows-2025
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - shell: cmd
        run: mvnw.cmd -B -Pjar -pl apps/cli -am package
      - name: Elections in SQLite and H2, through the distribution's launcher
        shell: pwsh
        run: |
          $dist = "$env:RUNNER_TEMP\a distribution"
          New-Item -ItemType Directory "$dist\bin", "$dist\lib"
          Copy-Item apps\cli\src\dist\bin\incumbent.cmd "$dist\bin"
          Copy-Item apps\cli\target\incumbent.jar "$dist\lib"
          foreach ($database in 'sqlite', 'h2') {
            & "$dist\bin\incumbent.cmd" doctor --coordinator "jdbc:${database}:$dist\$database"
            if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
          }
