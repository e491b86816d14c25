#!/bin/bash
# docker-archive.sh LAYOUT [NAME...]   Writes images of an OCI layout directory, by default all, to stdout in the form that "docker load" takes. Docker
# before 25 does not read OCI layouts. A NAME is matched at the end of the full one: busybox:latest.
set -euo pipefail
layout=$(readlink -f "$1"); shift
work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
[ -e "$layout/index.json" ] || { echo "docker-archive: no images have been built in $layout; run \"coxswain cluster images\" first" >&2; exit 1; }
jq -r --args '.manifests[] | (.annotations["io.containerd.image.name"]) as $name
  | select($name | contains("@") | not)
  | select(($ARGS.positional | length) == 0 or any($ARGS.positional[]; . as $wanted | $name | endswith("/" + $wanted))) | "\(.digest[7:]) \($name)"' "$@" < "$layout/index.json" > "$work/names"
[ -s "$work/names" ] || { echo "docker-archive: $layout has no image $*" >&2; exit 1; }
while read -r digest name; do
  jq -c --arg name "$name" '{Config: "blobs/sha256/\(.config.digest[7:])", RepoTags: [$name], Layers: [.layers[] | "blobs/sha256/\(.digest[7:])"]}' "$layout/blobs/sha256/$digest"
done < "$work/names" | jq -cs 'group_by(.Config) | map(.[0] + {RepoTags: (map(.RepoTags) | add)})' > "$work/manifest.json"
jq -r '.[] | .Config, .Layers[]' "$work/manifest.json" | sort -u > "$work/parts"
tar -cf - -C "$work" manifest.json -C "$layout" --files-from "$work/parts"
