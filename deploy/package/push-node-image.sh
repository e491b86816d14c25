#!/bin/bash
# Usage: push-node-image.sh REPOSITORY ARCHIVE...
#
# Pushes the archives of build-node-image.sh, one for each architecture, as one image. Its tags are VERSION-INPUTS,
# which Coxswain pulls, VERSION and, unless that is a prerelease, "latest". This is shell because it is a release step
# that only drives Docker.
set -euo pipefail
repository=$1 tag='' images=()
for archive in "${@:2}"; do
  loaded=$(docker load --quiet --input "$archive" | grep -Eo '[^ ]+:[^:]+-[0-9a-f]{12}$')
  [ "${loaded##*:}" = "${tag:=${loaded##*:}}" ] || { echo "error: $archive is not a build of $tag" >&2; exit 1; }
  images+=("$repository:$tag-$(docker inspect --format '{{.Architecture}}' "$loaded")")
  docker tag "$loaded" "${images[-1]}"
  docker push --quiet "${images[-1]}"
done
# Only a registry for tests is on localhost, and it has no certificate.
flags=()
[[ $repository != localhost:* ]] || flags=(--insecure)
version=${tag%-*}
names=("$tag" "$version")
[[ $version = *-* ]] || names+=(latest)
for name in "${names[@]}"; do
  docker manifest create "${flags[@]}" "$repository:$name" "${images[@]}"
  docker manifest push "${flags[@]}" --purge "$repository:$name"
done
