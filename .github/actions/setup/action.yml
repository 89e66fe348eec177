name: Set up the build
description: Installs JDK 25, Maven 3.10, Node.js 26 and micromamba in a Debian container. The scripts in .ci install the rest.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        git config --global --add safe.directory '*'
        apt-get update -qq
        apt-get install -qq --no-install-recommends maven
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
    - shell: bash
      run: build/install-maven /opt/maven && echo /opt/maven/bin >>"$GITHUB_PATH"
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
