#!/bin/bash
# Usage: fetch-libraries.sh PROJECT DIRECTORY
#
# Downloads the libraries in PROJECT's pom.xml, requirements.txt and go.mod, for each language whose tools are
# installed. Java's and Python's go into DIRECTORY, and Go's into its module cache.
set -euo pipefail
mkdir -p "$2"; to=$(readlink -f "$2")
cd "$1"
if command -v mvn > /dev/null && ! cmp -s pom.xml "$to/pom.xml"; then
  rm -rf "$to/java"
  mvn -q -B enforcer:enforce org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies \
    -DoutputDirectory="$to/java"
  cp pom.xml "$to/"
fi
if command -v python3 > /dev/null && ! cmp -s requirements.txt "$to/requirements.txt"; then
  python3 -m venv --clear "$to/python"
  "$to/python/bin/pip" install --quiet --disable-pip-version-check -r requirements.txt
  cp requirements.txt "$to/"
fi
if command -v go > /dev/null; then go mod download; fi
