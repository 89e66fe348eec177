name: Nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # The tests need root on Debian 12, and create namespaces and cgroups.
    container:
      image: buildpack-deps:bookworm
      options: --init --privileged --cgroupns=host
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade tests build earlier releases.
          fetch-depth: 0
      - uses: ./.github/actions/setup
      # Exit code 3 means "not run". Some parts need cgroups v1, which these runners lack.
      - run: |
          .ci/run nightly | tee /tmp/nightly.log || [ $? = 3 ]
          ! grep '^== .* not run ' /tmp/nightly.log | grep -v 'cgroups v1'
        shell: bash
