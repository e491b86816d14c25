version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    groups:
      minor:
        update-types: [minor, patch]
    ignore:
      # docs/development/dependencies.md says why these are held back.
      - dependency-name: testcontainers
      - dependency-name: typescript
        update-types: ['version-update:semver-major']
      # The types follow the oldest supported Node.js.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
