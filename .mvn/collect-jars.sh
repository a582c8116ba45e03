#!/bin/sh
# Usage: collect-jars.sh JAR CLASS_PATH
# Copies the command's jar and its dependencies to cli/target/lib, where the launchers run them.
set -eu
root=${0%/*}/..
cd "$root/cli/target"

rm -rf lib.new
mkdir -p lib.new lib
cp "$1" lib.new/cutline.jar
printf '%s\n' "$2" | tr : '\n' | grep '\.jar$' | while IFS= read -r jar; do cp "$jar" lib.new; done

# Replace each jar atomically: no one can run half a jar, and running programs keep the old ones.
rm -f source-checksum
for old in lib/*; do [ -e "lib.new/${old#lib/}" ] || rm -f "$old"; done
mv -f lib.new/* lib
rmdir lib.new
sh "$root/.mvn/sources.sh" after-build

# Save the classes that a training run loads and links, so that later starts are faster. Cutline also
# works without this file. The flags must be the same as in launch.sh.
if "$JAVA_HOME/bin/java" --enable-native-access=ALL-UNNAMED \
  --sun-misc-unsafe-memory-access=allow -XX:+UseCompactObjectHeaders -XX:+UseSerialGC \
  -XX:AOTCacheOutput=cutline.aot.new \
  -cp "$PWD/lib/cutline.jar" cutline.cli.StartUpTraining >cutline.aot.log 2>&1 &&
  [ -s cutline.aot.new ]; then
  mv -f cutline.aot.new lib/cutline.aot
else
  rm -f cutline.aot.new
  echo "could not create cutline.aot, so start-up will be slower; see $PWD/cutline.aot.log" >&2
fi
