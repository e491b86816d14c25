#!/bin/sh
# An idle process stays small: little young generation, and one malloc arena for all threads, which gives freed memory
# back. Those that are asked by everybody may have more, and may double before V8 collects the old generation: it would
# otherwise do so eight times a second, a third of a busy member's time. Not --optimize-for-size: it saves nothing here,
# and has V8 forget what it had compiled for requests of which none was under way.
export MALLOC_ARENA_MAX=1 MALLOC_TRIM_THRESHOLD_=131072 MALLOC_MMAP_THRESHOLD_=131072
young=1 growth=0 allocator='' collector='' authorities=''
case "$1" in
  # They trust only whom a file names. Node would read its own list of 140 authorities all the same, for 35 ms of each start.
  etcd | kube-scheduler | kube-controller-manager | kube-proxy | node-network | metrics-server | ingress-controller) authorities=--use-openssl-ca ;;
esac
case "$1" in
  # Its store takes memory in pieces of several MiB: with huge pages a start from a large one takes a third less time.
  etcd) young=8 growth=100; export GLIBC_TUNABLES=glibc.malloc.hugetlb=1 ;;
  # Their work makes garbage that lives for a moment: with 1 MB a fifth of a busy scheduler's time went into it, and with 4
  # MB a fifth of kube-controller-manager's when it makes a thousand pods.
  kube-scheduler | kube-controller-manager) young=8 ;;
  # Its start reads all Services and makes a text of them, most of which stays. Threads that help to collect the little rest
  # cost more than they do, a tenth of its time.
  kube-proxy) young=2 growth=100 collector=--single-threaded-gc ;;
  kube-apiserver | all-in-one) young=16 growth=100 allocator=/usr/lib/$(uname -m)-linux-gnu/libjemalloc.so.2 ;;
esac
# glibc returns only what lies above the last block in use: kube-apiserver kept 180 MiB after a busy minute. jemalloc
# returns every page that has been free for five seconds. The others, etcd too, gain nothing from it.
if [ -e "$allocator" ] && [ -z "$LD_PRELOAD" ]; then
  export LD_PRELOAD="$allocator" MALLOC_CONF=narenas:1,background_thread:true,dirty_decay_ms:5000,muzzy_decay_ms:0
fi
bundle=/usr/local/lib/coxswain/coxswain.cjs
program=${bundle%.cjs}/start.cjs
[ -e "$program" ] || program=$bundle
exec node $collector $authorities --max-semi-space-size=$young --heap-growing-percent=$growth --max-old-space-size="${COXSWAIN_HEAP_MB:-512}" "$program" "$@"
