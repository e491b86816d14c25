#!/bin/bash
# build-images.sh CACHE BUNDLE   Builds all images of the local cluster from Debian packages into the OCI layout CACHE/layout, without a registry.
# Skips images that are up to date; prints one line for each image that it builds.
# It runs in the toolbox (pkg/cluster/drivers/namespaces/toolbox.ts), so the programs that it copies are those of the nodes' root filesystem.
# build-images.sh CACHE          Does what needs no bundle, so that both can be made side by side.
set -euo pipefail
umask 022 # the programs in the images are not root's
cache=$(realpath -ms "$1") bundle=${2:+$(realpath -ms "$2")}; cd "$(dirname "$(readlink -f "$0")")"
layout=$cache/layout version=${COXSWAIN_VERSION:-1.36.0}
. ./seen.sh; . ./compiled-code.sh
mkdir -p "$layout/refs"
# Where this processor's libraries lie, and the loader that programs name.
case $(uname -m) in
  x86_64) triplet=x86_64-linux-gnu loader=lib64/ld-linux-x86-64.so.2 pause=pause.elf.base64 ;;
  aarch64) triplet=aarch64-linux-gnu loader=lib/ld-linux-aarch64.so.1 pause=pause-arm64.elf.base64 ;;
  *) echo "build-images: images are built on x86_64 and aarch64, not on $(uname -m)" >&2; exit 1 ;;
esac
tools=(/usr/sbin/xtables-legacy-multi /usr/sbin/xtables-nft-multi /usr/sbin/nft /usr/sbin/conntrack /bin/ip /sbin/tc "/usr/lib/$triplet/libjemalloc.so.2")
# For kube-proxy's mode ipvs alone, which says when they are missing.
for program in /usr/sbin/ipset /usr/sbin/ipvsadm; do [ ! -e "$program" ] || tools+=("$program"); done
# All that the images are made of, and the images. When nothing of it was written since the last run, everything is up to date.
sources() { echo "$version ${COXSWAIN_BUSYBOX:-}"; seen . "$bundle" "${bundle%.cjs}" "$(command -v node)" "${tools[@]}" /usr/sbin/haproxy "$cache"/debs/{bullseye,bookworm,trixie,busybox_*}; }
state() { sources; seen "$cache"/{layout,*.inputs,coxswain-base.tar.gz,busybox-*}; }
if [ -n "$bundle" ] && [ -s "$cache/state" ] && [ "$(state)" = "$(< "$cache/state")" ]; then exit 0; fi
rm -f "$cache"/{state,package.inputs}; before=$(sources)
work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
is_whole() { # checks that all parts of all images exist in full size
  local manifests parts there
  manifests=$(jq -r '"\(.size) \(.digest[7:])"' "$layout"/refs/*.json 2>/dev/null) || return 1
  # shellcheck disable=SC2046 # one word for each digest
  parts=$(cd "$layout/blobs/sha256" && jq -r '(.config, .layers[]) | "\(.size) \(.digest[7:])"' $(cut -d' ' -f2 <<< "$manifests") 2>/dev/null) || return 1
  there=$(cd "$layout/blobs/sha256" && stat -c '%s %n' -- *) || return 1
  [ -z "$(comm -23 <(sort -u <<< "$manifests"$'\n'"$parts") <(sort <<< "$there"))" ]
}
# Rebuilds all images if an interruption or a full disk left an incomplete one.
is_whole || { rm -rf "$layout/refs" "$cache"/*.inputs; mkdir "$layout/refs"; }
fresh() { # fresh IMAGE INPUT-DIGEST: succeeds when the image must be built
  [ "$(cat "$cache/$1.inputs" 2>/dev/null)" != "$2" ]
}
# Other clones may have links to all files here: none is written to, each is replaced.
done_with() { rm -f "$cache/$1.inputs"; echo "$2" > "$cache/$1.inputs"; echo "image: $1"; }
is_any() { [ -e "$1" ]; } # is_any GLOB: not by "compgen", for which brackets in the name of a folder are a pattern
debs=$cache/debs program=$cache/busybox-$(sha256sum build-busybox.sh | cut -c1-12)
# $program is there if the host's gcc has compiled it (COXSWAIN_BUSYBOX=source). Otherwise tcc does, unless COXSWAIN_BUSYBOX=debian.
if [ ! -e "$program" ] && [ "${COXSWAIN_BUSYBOX:-}" != debian ] && is_any "$debs"/busybox_*.orig.tar.* && command -v tcc make bzip2 > /dev/null && [ -e "/usr/lib/$(uname -m)-linux-musl/libc.a" ]; then
  program=$cache/busybox-tcc-$(sha256sum build-busybox-tcc.sh | cut -c1-12)
  if [ ! -e "$program" ] && [ ! -e "$program.failed" ]; then
    rm -f "$cache"/busybox-tcc-*; echo 'compiling busybox'
    ./build-busybox-tcc.sh "$debs"/busybox_*.orig.tar.* "$program" || { touch "$program.failed"; echo "build-images: the images get Debian's busybox" >&2; }
  fi
fi
recipe=$( (cat build-images.sh add-image.sh without-symbols.mjs $pause; [ ! -e "$program" ] || echo "${program##*/}") | sha256sum | cut -d' ' -f1)

unpack() { # unpack DIRECTORY DEB...: extracts packages into a merged-usr directory tree
  local to=$1; shift; mkdir -p "$to"/usr/{lib,lib64,bin,sbin}
  for d in lib lib64 bin sbin; do [ -e "$to/$d" ] || ln -s usr/$d "$to/$d"; done
  for deb in "$@"; do dpkg-deb --fsys-tarfile "$deb" | tar -x --no-same-owner --keep-directory-symlink -C "$to"; done
}
busybox() { # busybox ROOT: installs busybox under all names that are free there
  mkdir -p "$1/bin"; install -m755 "$work/busybox/usr/bin/busybox" "$1/bin/busybox"; cp -an "$work/applets/." "$1/bin/"
}
users() { mkdir -p "$1/etc"; printf 'root:x:0:0:root:/root:/bin/sh\nnginx:x:101:101:nginx:/nonexistent:/bin/false\nnobody:x:65534:65534:nobody:/:/bin/false\n' > "$1/etc/passwd"
  printf 'root:x:0:\nnginx:x:101:\nnogroup:x:65534:\n' > "$1/etc/group"; printf 'passwd: files\ngroup: files\nhosts: files dns\n' > "$1/etc/nsswitch.conf"; }

build_pause() {
  fresh pause "$recipe" || return 0
  mkdir "$work/pause"; base64 -d $pause > "$work/pause/pause"; chmod 755 "$work/pause/pause"
  echo '{"Entrypoint":["/pause"],"WorkingDir":"/","Env":["PATH=/"]}' > "$work/config.json"
  ./add-image.sh "$layout" "$work/config.json" "$work/pause" -- registry.k8s.io/pause:3.10.1 > /dev/null
  done_with pause "$recipe"
}
build_busybox() {
  fresh busybox "$recipe" || return 0
  local root=$work/busybox-root; mkdir -p "$root"/{tmp,etc,root,proc,sys,dev}; chmod 1777 "$root/tmp"
  busybox "$root"; users "$root"
  echo '{"Cmd":["sh"],"Env":["PATH=/bin"]}' > "$work/config.json"
  ./add-image.sh "$layout" "$work/config.json" "$root" -- docker.io/library/busybox:{1.37,1.35,1.28,1.35.0,latest} > /dev/null
  if [ -e "$program-1.28" ]; then
    install -m755 "$program-1.28" "$root/bin/busybox"
    ./add-image.sh "$layout" "$work/config.json" "$root" -- docker.io/library/busybox:1.28 > /dev/null
  fi
  done_with busybox "$recipe"
}
build_nginx() { # build_nginx SUITE TAG...: under these tags, and under those of its own version
  local suite=$1 version deb; shift
  for deb in "$debs/$suite"/nginx{,-light}_*.deb; do [ ! -e "$deb" ] || break; done; version=${deb##*/}; version=${version#*_}; version=${version%%-*}
  set -- "$version" "${version%.*}" "$@"
  fresh "nginx-$version" "$recipe $*" || return 0
  local root=$work/nginx-$version from=$work/from-$version lib=usr/lib/$triplet
  unpack "$from" "$debs/$suite"/*.deb
  mkdir -p "$root"/usr/{"lib/$triplet",lib64,bin,sbin} "$root"/{etc/nginx/conf.d,var/log/nginx,var/lib/nginx,usr/share/nginx/html,tmp,run,root,proc,sys,dev}
  for d in lib lib64 bin sbin; do ln -s usr/$d "$root/$d"; done
  install -m755 "$from/usr/sbin/nginx" "$root/usr/sbin/nginx"; install -m755 "$from/bin/bash" "$root/bin/bash"
  for l in "${loader##*/}" libc.so.6 libdl.so.2 libpthread.so.0 libm.so.6 librt.so.1 libnss_files.so.2 libnss_dns.so.2 libresolv.so.2 libcrypt.so.1 libpcre.so.3 libpcre2-8.so.0 libssl.so.1.1 libcrypto.so.1.1 libssl.so.3 libcrypto.so.3 libz.so.1 libzstd.so.1 libtinfo.so.6; do
    [ -e "$from/$lib/$l" ] && cp -L "$from/$lib/$l" "$root/$lib/$l"
  done
  ln -s "../lib/$triplet/${loader##*/}" "$root/usr/$loader"
  chmod 1777 "$root/tmp"; ln -s ../run "$root/var/run"
  install -m644 "$from/etc/nginx/mime.types" nginx.conf "$root/etc/nginx/"; install -m644 nginx-default.conf "$root/etc/nginx/conf.d/default.conf"
  cp "$from/usr/share/nginx/html/index.html" "$root/usr/share/nginx/html/index.html"
  ln -s /dev/stdout "$root/var/log/nginx/access.log"; ln -s /dev/stderr "$root/var/log/nginx/error.log"
  users "$root"
  busybox "$root"
  jq -n --arg v "$version" '{Cmd:["nginx","-g","daemon off;"],ExposedPorts:{"80/tcp":{}},StopSignal:"SIGQUIT",Env:["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",("NGINX_VERSION="+$v)]}' > "$work/config.json"
  [[ $(chroot "$root" /usr/sbin/nginx -v 2>&1) = *"nginx/$version"* ]] || { echo "build-images: the nginx of Debian $suite is not $version" >&2; exit 1; }
  ./add-image.sh "$layout" "$work/config.json" "$root" -- "${@/#/docker.io/library/nginx:}" > /dev/null
  done_with "nginx-$version" "$recipe $*"
}
with_libraries() { # with_libraries ROOT PROGRAM...: copies programs and the libraries that they load, under the same paths
  local root=$1; shift
  for program in "$@"; do
    mkdir -p "$root$(dirname "$program")"; cp -L "$program" "$root$program"
    ldd "$program" 2>/dev/null | grep -o '/[^ ]*' | while read -r l; do mkdir -p "$root/$(dirname "$(readlink -f "$l")")"; [ -e "$root$(readlink -f "$(dirname "$l")")/$(basename "$l")" ] || cp -L "$l" "$root$(readlink -f "$(dirname "$l")")/$(basename "$l")"; done
  done
}
own_modules() { # own_modules NODE: files that this build of Node.js reads when it starts. Debian's has some of its own modules in /usr/share/nodejs
  local file
  # shellcheck disable=SC2046 # one word, or none
  { grep -aohE '/usr/share/nodejs/[[:alnum:]/._-]+\.js' "$1" $(ldd "$1" | grep -o '/[^ ]*libnode\.so[^ ]*') || true; } | sort -u | while read -r file; do [ ! -e "$file" ] || echo "$file"; done
}
node=$(readlink -f "$(command -v node)")
# The name of a root filesystem identifies its contents.
base=$(echo "$recipe $(readlink "$cache/rootfs")" | sha256sum | cut -d' ' -f1)
build_base() {
  if fresh coxswain-base "$base" || [ ! -e "$cache/coxswain-base.tar.gz" ]; then
    local root=$work/coxswain; mkdir -p "$root"/usr/{"lib/$triplet",lib64,bin,sbin,local/bin} "$root"/{tmp,run,root,proc,sys,dev,etc,var}; chmod 1777 "$root/tmp"
    for d in lib lib64 bin sbin; do ln -s usr/$d "$root/$d"; done; ln -s ../run "$root/var/run"
    with_libraries "$root" "${tools[@]}" "$node"
    own_modules "$node" | while read -r l; do install -D -m644 "$l" "$root$l"; done
    [ "$node" = /usr/local/bin/node ] || mv "$root$node" "$root/usr/local/bin/node"; node without-symbols.mjs "$root/usr/local/bin/node"
    cp -L "/$loader" "$root/usr/$loader"; cp -a "/usr/lib/$triplet/xtables" "$root/usr/lib/$triplet/"
    for family in iptables ip6tables; do for verb in '' -save -restore; do
      for backend in nft legacy; do ln -s xtables-$backend-multi "$root/usr/sbin/$family-$backend$verb"; done
      ln -s xtables-nft-multi "$root/usr/sbin/$family$verb"
    done; done
    chroot "$root" /usr/local/bin/node --version > /dev/null || { echo "build-images: $node does not run with the files that it was copied with; install Node.js from https://nodejs.org" >&2; exit 1; }
    busybox "$root"; users "$root"
    tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner --format=gnu -C "$root" -cf - . | gzip -n2 > "$cache/coxswain-base.tar.new"
    mv "$cache/coxswain-base.tar.new" "$cache/coxswain-base.tar.gz"; rm -f "$cache/coxswain-base.tar"
    done_with coxswain-base "$base"
  fi
}
build_coxswain() {
  # Beside the bundle lie files that hold one program each; a bundle from elsewhere may come without them.
  local inputs programs=(); [ ! -d "${bundle%.cjs}" ] || programs=("${bundle%.cjs}"/*.cjs)
  inputs=$( (echo "$base"; cat "$bundle" "${programs[@]}" coxswain.sh) | sha256sum | cut -d' ' -f1)
  fresh coxswain "$inputs" || return 0
  mkdir -p "$work/app/usr/local/lib/coxswain" "$work/app/usr/local/bin"
  install -m644 "$bundle" "$work/app/usr/local/lib/coxswain/coxswain.cjs"; install -m755 coxswain.sh "$work/app/usr/local/bin/coxswain"
  if [ ${#programs[@]} -gt 0 ]; then
    install -D -m644 -t "$work/app/usr/local/lib/coxswain/coxswain" "${bundle%.cjs}"/*
    # These run on machines, not in pods. Here the bundle starts them, more slowly, if somebody asks.
    rm -f "$work/app/usr/local/lib/coxswain/coxswain"/{cluster,cri-docker,crictl,etcdctl,kubeadm,kubelet,page,single-node}.{cjs,cache}
    compile_again "$work/app/usr/local/lib/coxswain/coxswain"
  fi
  echo '{"Entrypoint":["coxswain"],"Env":["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"]}' > "$work/config.json"
  # kubeadm names the images of its own release, which the bundle holds; a bundle from elsewhere may have none. Those of earlier builds go.
  local release; release=$(sed -n '2{s|^//release=||p;q}' "$bundle")
  rm -f "$layout"/refs/{docker.io_library_coxswain_"$version"-,registry.k8s.io_coredns_coredns_v1.14.2-}*.json
  ./add-image.sh "$layout" "$work/config.json" "$cache/coxswain-base.tar.gz" "$work/app" -- "docker.io/library/coxswain:$version"{,${release:+-$release}} > "$work/manifest"
  # The same layers, under the name of the CoreDNS image that this version of Kubernetes installs, and with a compatible entry point.
  local layers; mapfile -t layers < <(jq -r '.layers[].digest' "$layout/blobs/sha256/$(cut -d: -f2 "$work/manifest")")
  echo '{"Entrypoint":["coxswain","cluster-dns"],"WorkingDir":"/","Env":["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"],"ExposedPorts":{"53/tcp":{},"53/udp":{}}}' > "$work/config.json"
  ./add-image.sh "$layout" "$work/config.json" "${layers[@]}" -- registry.k8s.io/coredns/coredns:v1.14.2{,${release:+-$release}} > /dev/null
  done_with coxswain "$inputs"
}

# The first one of Debian whose wget takes -T.
unpack "$work/busybox" "$debs"/trixie/busybox-static*.deb
[ ! -e "$program" ] || install -m755 "$program" "$work/busybox/usr/bin/busybox"
mkdir "$work/applets"; for applet in $("$work/busybox/usr/bin/busybox" --list); do [ "$applet" = busybox ] || ln -s busybox "$work/applets/$applet"; done
build_base & basing=$!
build_pause
build_busybox
# Debian no longer publishes nginx 1.14.2 and the other versions that the course uses: available ones get these tags as well. Where the course compares
# two of them (1.15.12 and 1.16.0), they are different versions here, too. The Server header shows the real one. Where a suite is no longer published,
# the next one has its tags.
tags=(1.14.2 1.14 1.15.12)
if [ -e "$debs/bullseye/.complete" ]; then build_nginx bullseye "${tags[@]}"; tags=(); else tags+=(1.18.0 1.18); fi
# Kubernetes' own tutorial goes from 1.14.2 to 1.16.1.
tags+=(1.16.0 1.16.1)
if [ -e "$debs/bookworm/.complete" ]; then build_nginx bookworm "${tags[@]}"; tags=(); else tags+=(1.22.1 1.22); fi
build_nginx trixie "${tags[@]}" latest
wait $basing
[ -n "$bundle" ] || exit 0
build_coxswain
. ./ingress-image.sh; build_ingress
./write-index.sh "$layout"
# What was written meanwhile may be in no image: then the next run looks at everything.
now=$(state)
if [[ $now = "$before"* ]]; then echo "$now" > "$cache/state"; fi
