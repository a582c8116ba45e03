#!/bin/sh
# Usage: finish-jar.sh DIRECTORY
# Finishes the file cutline.jar.new, which the shade plugin has written to that directory.
set -eu
cd "$1"

# Replace the jar atomically: no one can run half a jar, and running programs keep the old one.
rm -f cutline.aot source-checksum
mv -f cutline.jar.new cutline.jar
sh "${0%/*}/sources.sh" after-build

# Save the classes that a training run loads and links, so that later starts are faster. Cutline also
# works without this file. The flags must be the same as in launch.sh.
if "$JAVA_HOME/bin/java" --enable-native-access=ALL-UNNAMED \
  --sun-misc-unsafe-memory-access=allow -XX:+UseCompactObjectHeaders -XX:+UseSerialGC \
  -XX:AOTCacheOutput=cutline.aot.new \
  -cp "$PWD/cutline.jar" cutline.cli.StartUpTraining >cutline.aot.log 2>&1 &&
  [ -s cutline.aot.new ]; then
  mv -f cutline.aot.new cutline.aot
else
  rm -f cutline.aot.new
  echo "could not create cutline.aot, so start-up will be slower; see $1/cutline.aot.log" >&2
fi
