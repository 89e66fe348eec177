name: Long tests
on:
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:
permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        # The kubelet of the parts chart and pods needs cgroups v1, which these runners lack.
        run: echo "parts=$(awk '$2 == "tests" && $1 != "chart" && $1 != "pods" { print $1 }' .ci/parts | jq -Rnc '[inputs] | unique')" >>"$GITHUB_OUTPUT"

  part:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # The tests need root on Debian 12, and create namespaces and cgroups.
    container:
      image: buildpack-deps:bookworm
      options: --init --privileged --cgroupns=host --shm-size=2g
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build earlier releases.
          fetch-depth: 0
      - uses: ./.github/actions/setup
      - run: .ci/run "$PART"
        env:
          PART: ${{ matrix.part }}
