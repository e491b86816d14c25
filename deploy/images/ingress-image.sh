# shellcheck shell=bash disable=SC2154
# Sourced by build-images.sh, whose functions and variables it uses.
build_ingress() { # the image of the control plane with one more layer: this machine's HAProxy, its libraries, and the script that runs it
  local inputs layers manifest root=$work/ingress
  manifest=$(jq -r '.digest[7:]' "$layout/refs/docker.io_library_coxswain_$version.json")
  inputs=$( (echo "$recipe $manifest"; sha256sum /usr/sbin/haproxy ingress-image.sh haproxy.sh) | sha256sum | cut -d' ' -f1)
  fresh ingress "$inputs" || return 0
  mkdir -p "$root"/usr/{"lib/$triplet",lib64,sbin,local/bin}
  for d in lib lib64 sbin; do ln -s usr/$d "$root/$d"; done
  with_libraries "$root" /usr/sbin/haproxy
  # The layer below has some of its libraries already.
  mkdir "$work/below"; tar -xf "$cache/coxswain-base.tar.gz" -C "$work/below" "./usr/lib/$triplet"
  (cd "$root" && find "usr/lib/$triplet" -type f) | while read -r l; do if cmp -s "$root/$l" "$work/below/$l"; then rm "$root/$l"; fi; done
  install -m755 haproxy.sh "$root/usr/local/bin/run-haproxy"
  mapfile -t layers < <(jq -r '.layers[].digest' "$layout/blobs/sha256/$manifest")
  echo '{"Entrypoint":["run-haproxy"],"Env":["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"]}' > "$work/config.json"
  local release; release=$(sed -n '2{s|^//release=||p;q}' "$bundle")
  rm -f "$layout"/refs/docker.io_library_coxswain-ingress_"$version"-*.json
  ./add-image.sh "$layout" "$work/config.json" "${layers[@]}" "$root" -- "docker.io/library/coxswain-ingress:$version"{,${release:+-$release}} > /dev/null
  done_with ingress "$inputs"
}
