name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
    inputs:
      long:
        description: Run every test (bin/test --long)
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: "3.15"
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
      - name: Default tests
        if: ${{ !inputs.long }}
        run: .ci/run
      - name: All tests, as root for the network and disk faults
        if: ${{ inputs.long }}
        run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run --long
      - name: Keep the reports and server logs of a failed run
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: |
            **/target/surefire-reports
            jepsen-tests/target/jepsen/**/*.log
