version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    groups:
      # the other development packages are bundled into what ships, so each gets its own pull request
      tools:
        patterns: ["@biomejs/*", "@jest/*", "@types/*", cspell, esbuild, jest, knip, "ox*", puppeteer-core, typescript]
  - package-ecosystem: npm
    directory: /tools/site
    schedule: { interval: monthly }
    groups:
      site: { dependency-type: development }
  - package-ecosystem: gomod
    directories: [/test/cluster/kube, /test/cluster/dns, /test/cluster/helm]
    schedule: { interval: monthly }
  - package-ecosystem: docker
    directory: /
    schedule: { interval: monthly }
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
