#!/bin/sh
# Usage: docker-client.sh ARG...
#
# The "docker" command of "coxswain docker-env". Beside its directory, libexec has the commands that run Debian's client
# and Buildx. The client finds plugins only in the system's directories and in that of its configuration. So it gets a
# directory that has Buildx, and links to everything in the user's.
#
# This is shell because it runs for every command, and Node.js would start too slowly.
set -eu
builder=$(readlink -f "$0")
builder=${builder%/*/*}
original=${DOCKER_CONFIG:-${HOME:-}/.docker}
case ${1:-} in
  --config=*) original=${1#*=}; shift ;;
  --config) original=${2:?--config needs a directory}; shift 2 ;;
esac
case $original in
  # A plugin has called the client.
  "$builder"/configs/*) DOCKER_CONFIG=$original exec "$builder/libexec/docker" "$@" ;;
  /*) ;;
  *) original=$PWD/$original ;;
esac

# link DIRECTORY FILE...: another command may be creating the same links.
link() {
  directory=$1
  shift
  for file; do
    name=$directory/${file##*/}
    [ ! -e "$file" ] || [ -e "$name" ] || ln -s "$file" "$directory" 2> /dev/null || [ -L "$name" ]
  done
}

config=$builder/configs/$(printf %s "$original" | cksum | tr ' ' -)
[ -d "$config" ] || mkdir -p "$config/cli-plugins"
# Logins and contexts must outlast the cluster. The user's directory may be read-only.
mkdir -p "$original/contexts" "$original/buildx" 2> /dev/null || true
[ -L "$config/config.json" ] || ln -sf "$original/config.json" "$config"
link "$config" "$original"/*
link "$config/cli-plugins" "$builder/libexec/docker-buildx" "$original"/cli-plugins/*
DOCKER_CONFIG=$config exec "$builder/libexec/docker" "$@"
