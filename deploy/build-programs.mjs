// Bundles every process into dist/coxswain.cjs, and each one that a node runs into dist/coxswain/NAME.cjs. Called by deploy/build.mjs.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { buildPage } from './build-page.mjs';
import { etcd3Protos } from './etcd3-protos.mjs';
import { finishBundle } from './finish-bundle.mjs';
import { withoutObjectSpread } from './object-spread.mjs';
import { chmodSync, mkdirSync, writeFileSync, readdirSync, rmSync } from 'node:fs';
import { nodeVersion, release } from './release.mjs';

// V8 parses the whole text of a file before it runs any of it, and keeps the text: from files of their own these start
// in half the time, with 15 MB less each.
const programs = [
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'cloud-controller-manager',
  'kube-scheduler',
  'kubelet',
  'cri-docker',
  'kube-proxy',
  'node-network',
  'cluster-dns',
  'metrics-server',
  'ingress-controller',
  'vpa',
  'kubeadm',
  'kubectl',
  'what-if',
  'crictl',
  'etcdctl',
  'cluster',
  'single-node',
  'all-in-one',
  'control-plane',
  'envtest-assets',
  'page',
  'play',
];

/** The entry of one program's file. Called as coxswain.cjs is, with the program's name before its flags. */
const entries = {
  name: 'entries',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^program:/ }, ({ path }) => ({ path: path.replace('program:', ''), namespace: 'program' }));
    onLoad({ filter: /./, namespace: 'program' }, ({ path }) => ({
      resolveDir: 'cmd/coxswain',
      contents: `import { main } from '../${path}/main.ts';
import { runProgram } from './run-program.ts';
const [name, ...argv] = process.argv.slice(2);
runProgram('${path}', async () => {
  if (name !== '${path}') throw new Error('this file holds ${path} only, not ' + name);
  await main(argv);
});`,
    }));
  },
};

export async function buildPrograms() {
  const coxswainRelease = release();
  // Other clones, and machines that run, may have links to these files.
  for (const old of ['dist/coxswain', 'dist/coxswain.cjs', 'dist/programs.br'])
    rmSync(old, { recursive: true, force: true });
  mkdirSync('dist/coxswain', { recursive: true });
  await build({
    entryPoints: [
      { in: 'cmd/coxswain/main.ts', out: 'coxswain' },
      ...programs.map((name) => ({ in: `program:${name}`, out: `coxswain/${name}` })),
      { in: 'cmd/coxswain/start.ts', out: 'coxswain/start' },
      { in: 'cmd/coxswain/compile.ts', out: 'coxswain/compile' },
      { in: 'cmd/cluster/listen.ts', out: 'coxswain/listen' },
    ],
    plugins: [entries, etcd3Protos],
    outdir: 'dist',
    outExtension: { '.js': '.cjs' },
    bundle: true,
    platform: 'node',
    target: 'node20',
    supported: withoutObjectSpread,
    format: 'cjs',
    minifySyntax: true,
    minifyWhitespace: true,
    legalComments: 'none',
    logLevel: 'warning',
    // Optional native parts of packages that run without them.
    external: ['cpu-features', 'bufferutil', 'utf-8-validate', '*.node'],
    define: {
      coxswainRelease: JSON.stringify(coxswainRelease),
      'process.env.WS_NO_BUFFER_UTIL': '"1"',
      'process.env.WS_NO_UTF_8_VALIDATE': '"1"',
    },
    // build-images.sh reads the release here.
    banner: { js: `#!/usr/bin/env node\n//release=${coxswainRelease}` },
  });
  for (const file of ['coxswain.cjs', ...readdirSync('dist/coxswain').map((name) => `coxswain/${name}`)]) {
    finishBundle(`dist/${file}`);
    chmodSync(`dist/${file}`, 0o755);
  }
  await buildPage();
  writeFileSync('dist/package.json', '{"type":"commonjs"}\n');
  // What V8 compiles for a program until it prints its help is most of what it compiles at any start of it.
  const compile = async (queue) => {
    for (let name = queue.pop(); name !== undefined; name = queue.pop())
      await promisify(execFile)(process.execPath, ['dist/coxswain/compile.cjs', name]);
  };
  const queue = [...programs];
  await Promise.all([compile(queue), compile(queue)]);
  // Last: with this file, the build is whole.
  writeFileSync('dist/coxswain/node-version', `${nodeVersion}\n`);
}
