name: Release
on:
  push:
    tags: [v*]
permissions:
  contents: read

jobs:
  build:
    uses: ./.github/workflows/build.yml

  draft:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with: { name: archives, path: archives }
      - name: Unpack the archive, whose version must be the tag's
        run: tar -xzf "archives/cutline-${GITHUB_REF_NAME#v}.tar.gz" --strip-components 1
      - run: gh release create "$GITHUB_REF_NAME" archives/* --repo "$GITHUB_REPOSITORY" --draft --notes-file CHANGELOG.md
        env:
          GH_TOKEN: ${{ github.token }}
      - uses: actions/upload-pages-artifact@v4
        with: { path: site }

  site:
    needs: draft
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment: github-pages
    steps:
      - uses: actions/deploy-pages@v5
