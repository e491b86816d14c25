#!/bin/bash
# Usage: build-busybox-tcc.sh SOURCE.orig.tar.bz2 OUT
#
# Compiles the same executables as build-busybox.sh in a few seconds, with musl and tcc, which does not optimize.
# BusyBox's Makefile supports only GCC and starts four processes for each of 560 files. This script runs its generators
# instead, and then one compiler per CPU. It is shell because it only drives those tools.
set -euo pipefail
unset MAKEFLAGS MFLAGS MAKELEVEL
source=$(readlink -f "$1") out=$(readlink -m "$2") version=${1##*busybox_}; version=${version%.orig*}
platform=$(uname -m)-linux; musl=/usr/lib/$platform-musl tcc=/usr/lib/$platform-gnu/tcc
work=$(mktemp -d)
clean_up() {
  if [ "$1" != 0 ]; then
    tail -15 "$work/log" >&3 2> /dev/null
    echo 'build-busybox-tcc: compilation failed' >&3
  fi
  rm -rf "$work"
}
exec 3>&2
trap 'clean_up $?' EXIT
tar -xf "$source" -C "$work" --strip-components=1; cd "$work"
exec > log 2>&1 < /dev/null

# The kernel's headers are installed among glibc's, so they are linked into a separate directory.
mkdir kernel; ln -s /usr/include/{linux,asm-generic,mtd,scsi} "/usr/include/$platform-gnu/asm" kernel/
# By default, BusyBox drops attributes such as "packed" for compilers other than GCC.
compile() {
  tcc -w -nostdinc -isystem "/usr/include/$platform-musl" -isystem "$tcc/include" -isystem kernel -Iinclude \
    -D_GNU_SOURCE -D__attribute__=__attribute__ "${defines[@]}" -r -o "$@"
}
linker=(tcc -nostdlib)
defines=()
# On arm64, tcc cannot link musl, whose relocations it does not know, and its library lacks alloca. A function that tcc
# has compiled restores the stack pointer from its frame pointer, which frees the memory.
if [ "$platform" = aarch64-linux ]; then
  "$platform-gnu-as" -o alloca.o << 'END'
.global alloca
alloca:
  add x0, x0, 15
  and x0, x0, -16
  sub sp, sp, x0
  mov x0, sp
  ret
END
  linker=("$platform-gnu-ld" --strip-all -z noexecstack alloca.o)
  defines=(-D__builtin_alloca=alloca)
  # tcc has no inline assembly there. It never reorders instructions, so it needs no barrier.
  sed -i 's/^#define barrier() .*/#define barrier() ((void) 0)/' include/libbb.h
fi
# Each of the two libraries calls the other.
libraries=("$tcc/libtcc1.a" "$musl/libc.a")
link() {
  "${linker[@]}" -static -o "$1" "$musl"/crt{1,i}.o "${@:2}" "${libraries[@]}" "${libraries[@]}" "$musl/crtn.o"
}
program() { compile "$1.o" "${@:2}"; link "$1" "$1.o"; }

export srctree=$work KERNELVERSION=$version HOSTCC='tcc -xc'
sh scripts/gen_build_files.sh . .
for file in scripts/kconfig/*_shipped; do cp "$file" "${file%_shipped}"; done
# tcc does not accept a parenthesized string as an array initializer.
sed -i 's/^#define N_(text) (text)/#define N_(text) text/' scripts/kconfig/lkc.h
program scripts/kconfig/conf -Iscripts/kconfig scripts/kconfig/{conf,zconf.tab}.c
scripts/kconfig/conf -d Config.in
sed -i -e 's/^# CONFIG_STATIC is not set/CONFIG_STATIC=y/' \
  -e 's/^# CONFIG_NC_110_COMPAT is not set/CONFIG_NC_110_COMPAT=y/' \
  -e 's/^CONFIG_TC=y/# CONFIG_TC is not set/' .config
yes '' 2> /dev/null | scripts/kconfig/conf -o Config.in || [ "${PIPESTATUS[1]}" = 0 ]
sh scripts/mkconfigs include/bbconfigopts.h include/bbconfigopts_bz2.h
sh scripts/generate_BUFSIZ.sh include/common_bufsiz.h
sh scripts/embedded_scripts include/embedded_scripts.h embed applets_sh
for name in usage applet_tables; do program applets/$name -include include/autoconf.h applets/$name.c; done
applets/applet_tables include/applet_tables.h include/NUM_APPLETS.h
sh applets/usage_compressed include/usage_compressed.h applets

# Collects the source files that the configuration needs from each directory's Kbuild file.
cat > sources.mk <<'MAKE'
include .config
define add
lib-y :=
include $(1)/Kbuild
sources := $$(sources) $$(patsubst %.o,$(1)/%.c,$$(sort $$(lib-y)))
endef
directories := $(patsubst ./%/Kbuild,%,$(shell find . -mindepth 2 -name Kbuild))
$(foreach directory,$(filter-out applets scripts/%,$(directories)),$(eval $(call add,$(directory))))
list: ; @printf '%s\n' applets/applets.c $(sources)
.DEFAULT_GOAL := list
MAKE
make -s -f sources.mk | grep -v networking/nslookup.c > sources
split -n "r/$(nproc)" sources part.
jobs=()
part() { compile "$1.o" -Ilibbb -include include/autoconf.h -DNDEBUG "-DBB_VER=\"$version\"" "${@:2}"; }
# shellcheck disable=SC2046 # one argument per file
for part in part.*; do part "$part" $(< "$part") & jobs+=($!); done
part nslookup networking/nslookup.c
# The legacy nslookup is still in the source. It reads its server's address from _res, which musl leaves empty, and it
# cannot query another server. It therefore handles only calls with a single name.
printf '#undef ENABLE_FEATURE_NSLOOKUP_BIG\n#define ENABLE_FEATURE_NSLOOKUP_BIG 0\n' > legacy.h
cat > choose.c << 'END'
#include <arpa/inet.h>
#include <resolv.h>
#include <stdio.h>
int res_init(void) {
  char line[256], address[64];
  FILE *file = fopen("/etc/resolv.conf", "r");
  if (!file) return -1;
  _res.nsaddr_list[0].sin_family = AF_INET;
  while (fgets(line, sizeof line, file))
    if (sscanf(line, "nameserver %63s", address) == 1 && inet_pton(AF_INET, address, &_res.nsaddr_list[0].sin_addr) == 1) break;
  fclose(file);
  return 0;
}
int legacy_main(int argc, char **argv);
int current_main(int argc, char **argv);
int nslookup_main(int argc, char **argv) { return (argc == 2 && argv[1][0] != '-' ? legacy_main : current_main)(argc, argv); }
END
part legacy -include legacy.h -Dnslookup_main=legacy_main networking/nslookup.c
part current -Dnslookup_main=current_main networking/nslookup.c
part choose choose.c
for job in "${jobs[@]}"; do wait "$job"; done
# Stubs for unreachable calls, which optimizing compilers remove.
{ echo 'void abort(void);'
  printf 'void %s(void) { abort(); }\n' sun_write_table delete_eth_table run_nofork_applet; } > unused.c
compile unused.o unused.c
link busybox part.*.o nslookup.o unused.o
link busybox-1.28 part.*.o {legacy,current,choose}.o unused.o
# A pipe to "grep -q" could fail with SIGPIPE.
help=$(./busybox wget --help 2>&1; ./busybox nc --help 2>&1); [[ $help = *'-T SEC'* && $help = *'-z'* ]]
# An executable that was compiled wrongly may still print its help.
[ "$(./busybox sh -c './busybox seq 3 | ./busybox sort -r | ./busybox xargs')" = '3 2 1' ]
install -m755 busybox-1.28 "$out-1.28"
install -m755 busybox "$out.new"; mv "$out.new" "$out"
