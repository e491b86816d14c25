#!/bin/bash
# Usage: curl.sh --http1.1|--http2
# Runs the scenario with curl and jq. Needs SERVER, CA, TOKEN and WALK, the namespace to use.
set -euo pipefail
ask() { curl -sS --compressed "$version" --cacert "$CA" -H "Authorization: Bearer $TOKEN" "$@"; }
send() { local method=$1 path=$2 type=$3; ask -X "$method" -H "Content-Type: $type" --data-binary @- "$SERVER$path"; }
version=$1
maps=/api/v1/namespaces/$WALK/configmaps
work=$(mktemp -d); trap 'rm -rf "$work"' EXIT

ask -D "$work/head" -o "$work/list" "$SERVER/api/v1/namespaces/large/configmaps"
echo "encoding $(tr -d '\r' <"$work/head" | sed -nE 's/^content-encoding: //Ip')"
jq -r '"list \(.items | length) \([.items[].data.text | length] | add)"' "$work/list"

pages=() next=
while :; do
  ask -G -o "$work/page" --data-urlencode limit=100 --data-urlencode "continue=$next" "$SERVER/api/v1/namespaces/large/configmaps"
  pages+=("$(jq '.items | length' "$work/page")"); next=$(jq -r '.metadata.continue // ""' "$work/page")
  [ -n "$next" ] || break
done
echo "pages ${pages[*]}"

from=$(ask "$SERVER$maps" | jq -r .metadata.resourceVersion)
exec 3< <(exec curl -sSN --compressed "$version" --cacert "$CA" -H "Authorization: Bearer $TOKEN" "$SERVER$maps?watch=true&resourceVersion=$from")
watch=$!
jq -n '{metadata: {name: "a"}, data: {text: "1"}}' | send POST "$maps" application/json >"$work/first"
events=(); follow() { read -r -u 3 event; events+=("$(jq -r .type <<<"$event")"); }
follow
echo '{"data":{"merge":"1"}}' | send PATCH "$maps/a" application/merge-patch+json >"$work/patched"; follow
echo '{"data":{"strategic":"1"}}' | send PATCH "$maps/a" application/strategic-merge-patch+json >"$work/patched"; follow
echo '[{"op":"add","path":"/data/json","value":"1"}]' | send PATCH "$maps/a" application/json-patch+json >"$work/patched"; follow
echo '{apiVersion: v1, kind: ConfigMap, data: {apply: "1"}}' | send PATCH "$maps/a?fieldManager=walk" application/apply-patch+yaml >"$work/patched"; follow
jq -r '"patched \(.data | keys | join(" "))"' "$work/patched"
send PUT "$maps/a" application/json <"$work/first" | jq -r '"conflict \(.code) \(.reason)"'
ask -X DELETE "$SERVER$maps/a" >"$work/deleted"; follow
kill "$watch"
echo "watch ${events[*]}"
ask "$SERVER$maps/a" | jq -r '"absent \(.code) \(.reason)"'
