// Usage: first-cluster.ts HOST [CREATE-FLAG...]
// Runs a new user's commands on a host of ordinary-user.sh. It starts as root to serve the mock registries on port 443,
// and runs every command as the user.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { followBuildLoop } from '../../support/build-loop.ts';
import { startMockRegistries } from '../../support/registries/mock-registries.ts';

const [host = '', ...flags] = process.argv.slice(2);
const say = (line: string): boolean => process.stdout.write(`${line}\n`);

/** Runs a shell command as the user, and returns what it has printed. */
async function type(command: string, { isShown = false, input = '' } = {}): Promise<string> {
  if (isShown) say(`$ ${command}`);
  const shell = spawn('/bin/sh', ['-ec', `exec 2>&1; ${command}`], { uid: 1000, gid: 1000 });
  // A command that reads no input may have exited already.
  shell.stdin.on('error', () => undefined).end(input);
  if (isShown) shell.stdout.on('data', (chunk: Buffer) => process.stdout.write(chunk));
  const [output, [code]] = await Promise.all([text(shell.stdout), once(shell, 'exit')]);
  if (code !== 0) throw new Error(`"${command}" exited with ${code}${isShown ? '' : `: ${output}`}`);
  return output;
}

async function waitFor(expected: RegExp, probe: () => Promise<string>): Promise<void> {
  const deadline = Date.now() + 180_000;
  for (let last = ''; !expected.test((last = await probe().catch(String))); await delay(250))
    if (Date.now() > deadline) throw new Error(`expected ${expected}, and got: ${last}`);
}

async function timed(what: string, work: () => Promise<unknown>): Promise<string> {
  const begunMs = performance.now();
  await work();
  return `${host}: ${what}: ${((performance.now() - begunMs) / 1000).toFixed(1)} s`;
}

const page = async (url: string): Promise<string> => (await fetch(url, { signal: AbortSignal.timeout(1000) })).text();
const kubectl = (args: string, input = ''): Promise<string> => type(`coxswain kubectl ${args}`, { input });
const apply = (...items: readonly object[]): Promise<string> =>
  kubectl('apply -f -', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
const object = (kind: string, name: string, spec: object, apiVersion = 'v1'): object => ({
  apiVersion,
  kind,
  metadata: { name, labels: { app: name } },
  spec,
});

async function reachNginx(): Promise<void> {
  await apply(
    object('Pod', 'web', { containers: [{ name: 'nginx', image: 'nginx' }] }),
    object('Service', 'web', {
      type: 'LoadBalancer',
      selector: { app: 'web' },
      ports: [{ port: 8888, targetPort: 80 }],
    }),
  );
  await waitFor(/Welcome to nginx/, () => page('http://127.0.0.1:8888'));
}

/** A pulled image, DNS, Services, volumes, users, host mounts, outbound access and Ingress. */
async function checkWorkloads(): Promise<void> {
  const backend = { service: { name: 'web', port: { number: 8888 } } };
  const rules = [{ http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }];
  const users = { runAsUser: 999, runAsGroup: 999, fsGroup: 2000 };
  await apply(
    object('Ingress', 'web', { rules }, 'networking.k8s.io/v1'),
    object('PersistentVolumeClaim', 'data', {
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: '1Mi' } },
    }),
    object('Pod', 'redis', {
      securityContext: host === 'single-id' ? {} : users,
      terminationGracePeriodSeconds: 0,
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
      containers: [
        {
          ...{
            name: 'redis',
            image: 'redis',
            command: ['sleep', '3600'],
            resources: { limits: { cpu: '100m', memory: '64Mi' } },
          },
          volumeMounts: [{ name: 'data', mountPath: '/data' }],
        },
      ],
    }),
  );
  const inRedis = (script: string): Promise<string> => kubectl(`exec redis -- sh -c '${script}'`);
  await waitFor(/^registry-1.docker.io\/library\/redis:latest/, () => inRedis('cat /id'));
  say('ok: a pod with "image: redis" runs the image of the mock Docker Hub');
  await waitFor(/Welcome to nginx/, () => inRedis('wget -qO- -T 2 http://web:8888'));
  await inRedis('nc -z -w 5 203.0.113.10 443');
  const owner = await inRedis('umask 077; mkdir /data/own; echo kept > /data/own/file; stat -c %u /data/own/file');
  assert.equal(owner, host === 'single-id' ? '0\n' : '999\n');
  const warnings = await kubectl('get events --field-selector involvedObject.name=redis,type=Warning');
  assert.match(warnings, /LimitsNotEnforced/);
  assert.equal(warnings.includes('UserIDsNotMapped'), host === 'single-id');
  if (host === 'single-id') {
    await apply(object('Pod', 'other-user', { securityContext: users, containers: [{ name: 'id', image: 'redis' }] }));
    await waitFor(/cannot run as user 999.*usermod/, () => kubectl('describe pod other-user'));
    await kubectl('delete pod other-user');
  }
  say('ok: DNS, a Service, a volume, runAsUser, outbound access and warnings');
  if (!flags.includes('--quick')) {
    await waitFor(/Welcome to nginx/, () => page('http://127.0.0.1:8080'));
    await waitFor(/web +\d+m +\d+Mi/, () => kubectl('top pod web'));
    say('ok: Ingress and kubectl top');
  }
  // The node has already unpacked the layer of the mock's nginx, which the archive compresses differently.
  assert.match(await type('coxswain fork copy', { isShown: true }), /nginx:latest is incomplete on its node/);
  await kubectl('--context coxswain-copy wait --for=condition=Ready --timeout=3m pod/web');
  const inCopy = '--context coxswain-copy exec redis -- sh -c "cat /data/own/file; stat -c %u /data/own/file"';
  await waitFor(new RegExp(`^kept\n${owner}`), () => kubectl(inCopy));
  await waitFor(/Welcome to nginx/, () => page('http://127.0.0.1:8888'));
  say("ok: a fork has the volume's files with their owner, and the original still runs");
}

/** Follows the start of docs/images.md. BuildKit comes from a mock of Debian's mirror. */
async function checkBuild(): Promise<void> {
  if (!existsSync('/run/mocks/debian/.complete')) {
    say("skipped: image build, because Debian's mirror no longer has all pinned packages of BuildKit");
    return;
  }
  const mirror = createServer(({ url = '' }, response) => {
    response.end(readFileSync(`/run/mocks/debian/${decodeURIComponent(url.split('/').at(-1) ?? '')}`));
  });
  await once(mirror.listen(80, '203.0.113.10'), 'listening');
  const [, block = ''] = /```sh\n([^]*?)```/.exec(readFileSync('/run/mocks/images.md', 'utf8')) ?? [];
  const withMirror = (script: string): Promise<string> => type(`export DEBIAN_MIRROR=http://203.0.113.10; ${script}`);
  assert.deepEqual(await followBuildLoop(block, withMirror), ['first\n', 'second\n']);
  say('ok: an edited file reaches a pod through image build');
}

async function fromArchives(): Promise<readonly string[]> {
  const mocks = { layout: '/run/mocks/layout', directory: '/run/mocks', address: '203.0.113.10', log: () => undefined };
  await startMockRegistries({ ...mocks, realImages: ['docker.io/library/nginx:latest'] });
  // A copy of docs/installation.md.
  const manual = readFileSync('/run/mocks/installation.md', 'utf8');
  const [, install = '', create = ''] = /```sh\n(npm install --global .*)\n(coxswain create)\n```/.exec(manual) ?? [];
  const times = [
    await timed('npm install of the archives', () => type(`cd given; ${install}`, { isShown: true })),
    await timed('installed archives to nginx', async () => {
      await type([create, ...flags].join(' '), { isShown: true });
      await reachNginx();
    }),
  ];
  say(times.join('\n'));
  if (process.env['CHECKS'] !== 'no') {
    await checkBuild();
    await checkWorkloads();
  }
  assert.ok(existsSync('.cache/coxswain/images/rootfs'), 'the next cluster would unpack everything again');
  await type('coxswain prune --all', { isShown: true });
  assert.deepEqual(
    ['.local/state/coxswain/clusters/default', '.local/state/coxswain/clusters/copy'].filter(existsSync),
    [],
  );
  return times;
}

async function fromClone(): Promise<readonly string[]> {
  const commands = 'git clone -q given/coxswain.git; cd coxswain; COXSWAIN_OFFLINE=1 make demo';
  const time = await timed('fresh clone to nginx', async () => {
    assert.match(await type([commands, ...flags].join(' '), { isShown: true }), /Welcome to nginx/);
  });
  await type('cd coxswain; make down; cd; rm -rf coxswain', { isShown: true });
  return [time];
}

/** Zombies do not count, because they only wait for this host's PID 1. */
function processesOfUser(): string {
  const status = (pid: string): string =>
    existsSync(`/proc/${pid}`) ? readFileSync(`/proc/${pid}/status`, 'utf8') : '';
  const statuses = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(status);
  return statuses.flatMap((each) => /^Name:\s(.*)\n(?!.*\nState:\sZ)[^]*^Uid:\s[1-9]/m.exec(each)?.[1] ?? []).join(' ');
}

async function main(): Promise<void> {
  try {
    const times = await (host === 'clone' ? fromClone() : fromArchives());
    await waitFor(/^$/, () => Promise.resolve(processesOfUser()));
    say(times.join('\n'));
  } catch (err) {
    say(`FAILED: ${String(err)}`);
    say(await type('coxswain kubectl get pods -A; coxswain kubectl get events').catch(String));
    process.exitCode = 1;
  }
  process.exit();
}

void main();
