import path from 'node:path';
import { compileBundle } from './code-cache.ts';

/**
 * These run much more code at startup than `--help` does, so their caches hold all functions. Reading those costs less
 * than compiling the ones that are called, and `shrinkHeap` in pkg/base/memory/heap.ts drops the others later.
 */
const eagerPrograms = new Set([
  ...['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubeadm', 'kubelet', 'kube-proxy'],
  ...['node-network', 'cluster-dns', 'metrics-server', 'ingress-controller', 'cluster-services', 'quick-worker'],
]);

/** All functions of single-node would take longer to read than it takes to compile the ones that a start calls. */
function trainingFlags(name: string): readonly string[] {
  return name === 'single-node' ? ['--warm-up'] : ['--help'];
}

/**
 * Usage: compile.cjs NAME [FLAGS]
 *
 * Runs a bundle in this directory, with its training flags by default, and writes its V8 code cache to NAME.cache on
 * exit. The cache is valid only for this version of Node.js. It keeps the functions of a cache that is already there.
 */
const [name = '', ...flags] = process.argv.slice(2);
process.argv = [
  process.execPath,
  path.join(import.meta.dirname, '../coxswain.cjs'),
  name,
  ...(flags.length > 0 ? flags : trainingFlags(name)),
];
const program = compileBundle(path.join(import.meta.dirname, `${name}.cjs`), { eager: eagerPrograms.has(name) });
process.on('exit', () => program.writeCache());
program.run();
