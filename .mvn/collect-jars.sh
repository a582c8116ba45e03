#!/bin/sh
# Usage: collect-jars.sh JAR CLASS_PATH
# Copies the command's jar and its dependencies to cli/target/lib, where the launchers run them.
set -eu
root=${0%/*}/..
. "$root/.mvn/build.sh"
cd "$root/cli/target"

rm -rf lib.new
mkdir -p lib.new lib
cp "$1" lib.new/cutline.jar
printf '%s\n' "$2" | tr : '\n' | grep '\.jar$' | while IFS= read -r jar; do cp "$jar" lib.new; done

# Replace each jar atomically: no one can run half a jar, and running programs keep the old ones.
rm -f source-checksum
rm -rf "$cache" || true # A training in the background may be writing there.
for old in lib/*; do [ -e "lib.new/${old#lib/}" ] || rm -f "$old"; done
mv -f lib.new/* lib
rmdir lib.new
sh "$root/.mvn/sources.sh" after-build

cache_lock && cache_train '' ||
  echo "could not create the start-up cache, so commands will start more slowly; see $cache/training.log" >&2
