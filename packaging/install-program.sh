#!/bin/sh
# Usage: install-program.sh JAR CLASS_PATH
# Maven runs this in a program's module. It fills target/bin and target/lib, as in a release archive.
# Then it writes target/built-from, with the checksum of the program's sources, and its modules.
set -eu
root=$(cd -P "${0%/*}/.." && pwd)
target=$(pwd -P)/target
lib=$target/lib
jars=$(printf '%s\n' "$1:$2" | tr : '\n' | grep '\.jar$')
rm -f "$target/built-from"
touch "$target/compiled"

# install DIRECTORY FILE...: replaces the directory's files. A running program keeps its old ones.
# Unchanged files keep their dates, on which the start-up cache depends.
install() {
  mkdir -p "$1"
  for old in "$1"/*; do
    printf '%s\n' "$@" | grep -q "/${old##*/}$" || [ "${old##*.}" = aot ] || rm -rf "$old"
  done
  printf '%s\n' "$@" | while IFS= read -r file; do
    [ ! -f "$file" ] || cmp -s "$file" "$1/${file##*/}" || { cp "$file" "$1/.new"; mv -f "$1/.new" "$1/${file##*/}"; }
  done
}
install "$lib" "$jars" "$root/packaging/launch.sh" "$root/.mvn/find-jdk.sh" src/main/lib/*
install "$target/bin" src/main/bin/*
if [ -f "$lib/cache.sh" ]; then
  . "$lib/launch.sh"
  . "$lib/cache.sh"
  find_cache || (create_cache) || true
fi

cd "$root"
. packaging/sources.sh
case $jars in */dev/cutline/cutline-*) exit ;; esac # Without -am, Maven has used installed jars.
modules=$(printf '%s\n' "$jars" | while IFS= read -r jar; do
  jar=${jar%/target/*}
  [ ! -d "$jar" ] || printf '%s ' "${jar#"$root"/}"
done)
sum=$(checksum "$modules")
for module in $modules; do
  # If a file was edited during the build, the jar may contain either version.
  stamp=$module/target/source-checksum
  if [ "$(checksum "$module")" != "$(cat "$stamp")" ] ||
    [ -n "$(find_sources "$module" -newer "$stamp" ! -newer "$target/compiled")" ]; then
    rm -f "$stamp"
    sum=unknown
  fi
done
printf '%s\n' "$sum" "$modules" >"$target/built-from"
