import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { runJava } from '../java.ts';
import { fetched, root, run } from '../server.ts';
import { browserClients } from './browser.ts';
import { missing, type Client } from './client.ts';
import { kubectlWalk } from './kubectl-walk.ts';

const programs = path.join(root, 'test/integration/clients/walks');
const python = '/usr/bin/python3';
const pythonPackages = '/usr/lib/python3/dist-packages';
const jars = '/usr/share/java';
const okHttpJars = ['okhttp', 'okio', 'gson'].map((name) => `${jars}/${name}.jar`);
const streams = { exec: 'hello 3', forward: 'pong' };

const curl = (version: string): Client => ({
  name: `curl --compressed ${version}`,
  missing: missing({ curl: '/usr/bin/curl', jq: '/usr/bin/jq' }),
  walk: (env) => run('bash', [path.join(programs, 'curl.sh'), version], { env }),
  expected: { encoding: 'gzip' },
});

const kubectl = (name: string): Client => ({
  name,
  missing: missing({ [name]: fetched(name) }),
  walk: (env) => kubectlWalk(fetched(name) ?? '', env),
  // kubectl reports reasons instead of status codes, and request counts instead of page sizes.
  expected: { ...streams, pages: '4 requests', conflict: 'Conflict', absent: 'NotFound' },
});

const clientNode = (folder: string): Client => {
  const entry = path.join(folder, 'node_modules/@kubernetes/client-node/dist/index.js');
  return {
    name: `@kubernetes/client-node ${versionIn(path.join(path.dirname(entry), '../package.json'))}`,
    missing: missing({ '@kubernetes/client-node': entry }),
    walk: (env) => run(process.execPath, [path.join(programs, 'client-node.ts'), entry], { cwd: root, env }),
    expected: streams,
  };
};

function versionIn(file: string): string {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as { readonly version: string }).version : '1';
}

export const clients: readonly Client[] = [
  curl('--http1.1'),
  curl('--http2'),
  {
    name: 'httpx with HTTP/2',
    missing: missing({
      'python3-httpx': `${pythonPackages}/httpx/__init__.py`,
      'python3-h2': `${pythonPackages}/h2/__init__.py`,
    }),
    walk: (env) => run(python, [path.join(programs, 'httpx_walk.py')], { env }),
    expected: { protocol: 'HTTP/2', encoding: 'gzip' },
  },
  {
    name: 'OkHttp',
    missing: missing({
      'default-jre-headless': '/usr/bin/java',
      ecj: '/usr/bin/ecj',
      'libokhttp-java': `${jars}/okhttp.jar`,
      'libgoogle-gson-java': `${jars}/gson.jar`,
    }),
    walk: (env) => runJava(path.join(programs, 'OkHttpWalk.java'), okHttpJars, env),
    expected: { protocol: 'h2', encoding: 'gzip', exec: 'hello 3' },
  },
  {
    name: "Python's kubernetes",
    missing: missing({ 'python3-kubernetes': `${pythonPackages}/kubernetes/__init__.py` }),
    walk: (env) => run(python, [path.join(programs, 'kubernetes_walk.py')], { env }),
    expected: streams,
  },
  clientNode(root),
  clientNode(path.join(root, '.cache/clients/client-node-1')),
  kubectl('kubectl-debian'),
  kubectl('kubectl'),
  ...browserClients(),
];
