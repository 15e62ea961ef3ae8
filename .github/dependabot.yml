# The libraries in examples/ and bench/ are left out: the findings and the figures belong to their pinned versions.
version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    groups:
      effect:
        patterns: [effect, "@effect/*"]
      development:
        dependency-type: development
        update-types: [minor, patch]
    ignore:
      # The types follow the Node that the checkout runs with.
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
  - package-ecosystem: npm
    directory: /.ci/stryker
    schedule:
      interval: weekly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
