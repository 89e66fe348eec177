name: Long tests
on:
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:
  workflow_call:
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
        run: |
          . .ci/parts.sh
          echo "parts=$(all_parts | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  part:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    runs-on: ubuntu-24.04
    # The longest deadline in .ci/parts, the installation and the build.
    timeout-minutes: 150
    # The tests need root on Debian 12, and create namespaces and cgroups.
    container:
      image: buildpack-deps:bookworm
      options: --init --privileged --cgroupns=host
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build earlier releases.
          fetch-depth: 0
      - uses: ./.github/actions/setup
      # Exit code 3 means "not run". The kubelet of chart and pods needs cgroups v1, which these runners lack.
      - run: .ci/run "$PART" || [[ $? = 3 && "$PART" =~ ^(chart|pods)$ ]]
        shell: bash
        env:
          PART: ${{ matrix.part }}
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: results-${{ matrix.part }}-${{ github.run_attempt }}
          path: .ci/results.tsv
          include-hidden-files: true
