# The manual as a site: `mkdocs serve`, or `mkdocs build --strict`. It needs mkdocs-material 9.
site_name: Bellwether
site_description: A replicated key-value store for data that you must not lose
site_dir: target/site
use_directory_urls: false

# With this hook, the paths below are relative to the repository's root.
hooks:
  - build/site_layout.py

theme:
  name: material
  font: false # Web fonts would come from another site.
  logo: protocols/console/src/main/resources/console/icon.svg
  favicon: protocols/console/src/main/resources/console/icon.svg
  palette:
    primary: white
  features:
    - content.code.copy
    - navigation.footer
    - navigation.sections
    - navigation.tabs
    - search.highlight

plugins:
  - search

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

not_in_nav: |
  /docs/adr/0*.md

nav:
  - Getting started:
      - Overview: README.md
      - Contents: docs/README.md
      - docs/quick-start.md
      - Move from Redis:
          - 1. Replace Redis: docs/coming-from-redis.md
          - 2. Install a cluster: docs/installing.md
          - 3. Connect your clients: docs/one-address.md
          - 4. Configure your job queue: docs/job-queues.md
          - 5. Migrate your data: docs/moving.md
  - Guides:
      - docs/records.md
      - docs/java.md
      - docs/redelivery.md
      - docs/sharing.md
      - docs/cache.md
      - docs/coordination.md
      - docs/coming-from-etcd.md
      - docs/rdb-files.md
      - docs/console.md
  - Operations:
      - docs/production.md
      - docs/kubernetes.md
      - docs/packages.md
      - docs/running-nodes.md
      - docs/unattended-start.md
      - docs/membership.md
      - docs/zones.md
      - docs/security.md
      - docs/monitoring.md
      - docs/memory.md
      - docs/upgrading.md
      - docs/backup-and-repair.md
      - docs/disaster-recovery.md
      - docs/troubleshooting.md
  - Reference:
      - docs/guarantees.md
      - docs/vocabulary.md
      - Changelog: CHANGELOG.md
      - SECURITY.md
      - Operating:
          - docs/command-line.md
          - docs/reference/options.md
          - docs/reference/settings.md
          - docs/reference/metrics.md
          - Nodes: docs/reference/node.md
          - Security: docs/reference/security.md
          - Backups: docs/reference/backups.md
          - Import: docs/reference/import.md
      - Redis:
          - docs/redis-compatibility.md
          - docs/reference/redis-commands.md
          - docs/collections.md
          - docs/scripts.md
          - Redelivery: docs/reference/redelivery.md
          - Eviction: docs/reference/eviction.md
      - HTTP and etcd:
          - docs/http.md
          - docs/http-coordination.md
          - docs/reference/http-admin.md
          - docs/reference/etcd.md
      - Measurements:
          - bench/RESULTS.md
          - docs/failover-results.md
  - Internals:
      - ARCHITECTURE.md
      - docs/replication.md
      - Storage engines: docs/tables.md
      - docs/formats.md
      - Design decisions: docs/adr/README.md
      - CONTRIBUTING.md
