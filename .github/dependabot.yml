version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /examples/*]
    schedule:
      interval: monthly
    ignore:
      - dependency-name: dev.cutline:*
    groups:
      libraries:
        update-types: [minor, patch]
        # library/rocksdb parses RocksDB's files, so each update needs a review of their format.
        exclude-patterns: ["org.rocksdb:*"]
  - package-ecosystem: npm
    directory: /bank/console
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
