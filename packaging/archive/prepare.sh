#!/bin/sh
# Usage: prepare.sh PROGRAM
# Collects the files of a release archive in target/archive. Maven runs this in the program's module.
set -eu
java=$JAVA_HOME/bin/java
archive=$PWD/target/archive
rm -rf "$archive"
mkdir -p "$archive/lib"
cp -R target/bin target/sbom.json "$archive"
cp target/lib/*.jar target/lib/*.sh "$archive/lib"
cd "${0%/*}/../.."
cp -R LICENSE CHANGELOG.md SECURITY.md docs packaging/archive/licenses "$archive"

case $1 in
  cutline)
    mkdir "$archive/completion" "$archive/teaching"
    cp README.md CONTRIBUTING.md branches.txt config.json "$archive"
    cp -R teaching/assignment teaching/lessons teaching/scenarios "$archive/teaching"
    cli/target/bin/cutline generate-completion >"$archive/completion/cutline.bash"
    cli/target/bin/cutline export teaching/scenarios/bank.ndjson --format=site --output="$archive/site"
    ;;
  cutline-backup)
    mkdir "$archive/examples"
    cp -R examples/nightly "$archive/examples"
    sed 's|](\.\./|](|g' backup/README.md >"$archive/README.md"
    ;;
esac
"$java" packaging/archive/SourceLinks.java "$archive"
"$java" packaging/archive/Licenses.java "$archive/lib" "$archive/licenses"
