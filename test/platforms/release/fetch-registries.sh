#!/bin/bash
# Usage: fetch-registries.sh DIR
#
# Unpacks an npm registry, Verdaccio, and Debian's image registry into DIR once.
set -euo pipefail
mkdir -p "$1"; cd "$1"
if [ ! -e node_modules/.bin/verdaccio ]; then
  npm install --prefix . --ignore-scripts --no-audit --no-fund --loglevel=error verdaccio@6.8.0
fi
if [ ! -e usr/bin/docker-registry ]; then
  apt-get -qq -o APT::Sandbox::User=root download docker-registry
  dpkg-deb --extract docker-registry_*.deb .
  rm docker-registry_*.deb
fi
