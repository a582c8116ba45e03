#!/bin/sh
# Usage: sources.sh before-build | after-build | are-built
# Tracks the sources from which cli/target/lib was built. Maven calls before-build and after-build,
# and the launchers call are-built.
set -eu
CDPATH='' cd "${0%/*}/.."
started=target/source-checksum
built=cli/target/source-checksum

modules=$(sed -n 's|^    <module>\(.*\)</module>|\1|p' pom.xml)
paths="pom.xml .mvn/*.sh cli/src/launcher teaching/lessons"
for module in $modules; do
  paths="$paths $module/pom.xml"
  [ ! -d "$module/src/main" ] || paths="$paths $module/src/main"
done

# Runs find on the sources. Editors' temporary files don't count.
sources() {
  # shellcheck disable=SC2086
  find -L $paths -type f ! -name '[.#]*' ! -name '*~' "$@"
}
checksum=$(sources -exec cksum {} + | LC_ALL=C sort | cksum)

matches() {
  [ -f "$1" ] && read -r recorded <"$1" && [ "$recorded" = "$checksum" ]
}

case $1 in
  before-build)
    # Maven would keep deleted resources, and overlook a file that was replaced by an older one.
    matches $started || for module in $modules; do rm -rf "$module/target/classes"; done
    mkdir -p target
    echo "$checksum" >$started
    ;;
  after-build)
    # If a file was edited during the build, the jars may contain either version.
    if matches $started && [ -z "$(sources -newer $started ! -newer cli/target/lib/cutline.jar)" ]; then
      echo "$checksum" >$built
    else
      rm -f $started $built
    fi
    ;;
  are-built) [ -f cli/target/lib/cutline.jar ] && matches $built ;;
esac
