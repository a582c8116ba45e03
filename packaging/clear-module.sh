#!/bin/sh
# Maven runs this first, in each module's directory. It deletes the module's classes if its sources
# have changed, because Maven would keep deleted resources, and overlook a file with an old date.
set -eu
directory=$(pwd -P)
cd -P "${0%/*}/.."
. packaging/sources.sh

sum=$(checksum "${directory#"$PWD"/}")
mkdir -p "$directory/target"
cd "$directory/target"
[ "$sum" = "$(cat source-checksum 2>/dev/null)" ] || rm -rf classes generated-sources protobuf-maven-plugin ./*.jar
echo "$sum" >source-checksum
