#!/bin/sh
# Writes the archive's generated files to target/archive. Maven runs this in the directory cli.
set -eu
java=$JAVA_HOME/bin/java
rm -rf target/archive
mkdir -p target/archive/completion
cp -R ../LICENSE ../*.md ../docs src/assembly/licenses target/archive
"$java" src/assembly/SourceLinks.java target/archive
"$java" src/assembly/Licenses.java target/lib target/archive/licenses
"$java" -jar target/lib/cutline.jar generate-completion >target/archive/completion/cutline.bash
"$java" -jar target/lib/cutline.jar export ../teaching/scenarios/bank.ndjson --format=site --output=target/archive/site
