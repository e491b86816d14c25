/** Stand-ins for a container engine and for Vagrant, for tests of what a cluster removes. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { closeServer, listen } from '../../base/http/listen.ts';

export interface FakeEngine {
  readonly url: string;
  /** The value of the cluster label, by container ID. */
  readonly containers: Map<string, string>;
  close(): Promise<void>;
}

/** Serves the calls of the Docker API that list and remove stopped containers. It has nothing else. */
export async function startFakeEngine(socket: string): Promise<FakeEngine> {
  const containers = new Map<string, string>();
  const server = createServer(({ method, url = '' }, response) => {
    response.setHeader('connection', 'close');
    const { pathname, searchParams } = new URL(url, 'http://engine');
    const reply = (status: number, body: unknown): void =>
      void response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    if (pathname === '/_ping') return reply(200, 'OK');
    if (pathname === '/networks' || pathname === '/images/json') return reply(200, []);
    if (pathname === '/containers/json') {
      const { label } = JSON.parse(searchParams.get('filters') ?? '') as { readonly label: readonly string[] };
      const rows = [...containers].filter(([, value]) => label.includes(`io.coxswain.cluster=${value}`));
      return reply(
        200,
        rows.map(([Id]) => ({ Id, State: 'exited', Labels: { 'io.coxswain.machine': 'm-k8s' } })),
      );
    }
    const isRemoved = method === 'DELETE' && containers.delete(pathname.replace('/containers/', ''));
    return isRemoved ? void response.writeHead(204).end() : reply(404, { message: 'no such object' });
  });
  await listen(server, { path: socket });
  return { url: `unix://${socket}`, containers, close: () => closeServer(server) };
}

/** Like Vagrant, it applies a command without names to every VM that the Vagrantfile defines. */
const vagrantScript = `#!/bin/bash
verb=$1 names=() machines=\${VAGRANT_DOTFILE_PATH:-$VAGRANT_CWD/.vagrant}/machines
for word in "\${@:2}"; do [[ $word = -* ]] || names+=("$word"); done
if [ \${#names[@]} = 0 ]; then names=(m-k8s); for ((i = 1; i <= WORKERS; i++)); do names+=("w$i-k8s"); done; fi
for name in "\${names[@]}"; do
  id=$machines/$name/libvirt/id
  case $verb in
    status) if [ -e "$id" ]; then echo "0,$name,state,shutoff"; else echo "0,$name,state,not_created"; fi ;;
    destroy) [ ! -e "$id" ] || echo "$name" >> "$VAGRANT_CWD/destroyed"; rm -f "$id" ;;
    ssh-config) echo "Host $name IdentityFile \${id%/*}/private_key" ;;
    up)
      [ -e "$id" ] || { mkdir -p "\${id%/*}"; echo "$name-$$" > "$id"; }
      [ ! -e "$VAGRANT_CWD/fails" ] || exit 1 ;;
  esac
done
`;

/**
 * Writes an installation whose package build does nothing, and a `vagrant` command in its `bin`. `vagrant up` fails after
 * the first VM while the file `vagrant/fails` exists. `vagrant/destroyed` lists the VMs that were destroyed.
 */
export function writeFakeVagrant(installation: string): void {
  const files = {
    'bin/vagrant': vagrantScript,
    'deploy/package/build-package.sh': '#!/bin/sh\n',
    'vagrant/Vagrantfile': '',
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(installation, name)), { recursive: true });
    writeFileSync(path.join(installation, name), text, { mode: 0o755 });
  }
}
