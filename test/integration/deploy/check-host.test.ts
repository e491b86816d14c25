import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import path from 'node:path';
import { namespacesDriver, rootUser, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { sweepCgroups } from '../../../pkg/cluster/host/cgroups.ts';

const state = temporaryDirectory('check host-');
const server = createServer();
let port = 0;
const check = (options: { readonly uid?: number } = {}, given = [String(port)]): string => {
  const { status, stderr } = spawnSync(
    path.join(__dirname, '../../../deploy/build/check-host.sh'),
    [state, ...given],
    options,
  );
  return `${status} ${stderr.toString()}`;
};

beforeAll(async () => {
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  ({ port } = server.address() as AddressInfo);
});

afterAll(() => {
  server.close();
});

const isRoot = process.getuid?.() === 0;

testWith(rootUser, namespacesDriver)('reports a port that is in use, unless the running cluster holds it', async () => {
  const portInUse = /^1 failed: API port \d+ is in use.*\nfix: .*PORT=7443/s;
  expect(check()).toMatch(portInUse);
  // The state files survive a reboot, after which another process may hold the port.
  const sandboxRoot = path.join(state, 'sandbox');
  mkdirSync(sandboxRoot);
  writeFileSync(path.join(sandboxRoot, 'host-port'), String(port));
  expect(check()).toMatch(portInUse);
  expect(check({}, [])).toMatch(portInUse);
  // The PID of a running process keeps the sweeps of other tests from removing the cgroup while it is empty.
  const group = `coxswain-lab.${randomBytes(4).toString('hex')}.${process.pid}`;
  const script = `. ${__dirname}/../../../deploy/node/cgroups.sh; make_cgroup ${group}; (join_cgroup ${group}; exec sleep 60 > /dev/null 2>&1) & echo $!`;
  const pid = Number(spawnSync('bash', ['-c', script]).stdout.toString());
  try {
    writeFileSync(path.join(sandboxRoot, 'cgroup'), `${group}\n`);
    writeFileSync(path.join(sandboxRoot, 'pid'), `${pid}\n`);
    while (!readFileSync(`/proc/${pid}/cmdline`, 'utf8').startsWith('sleep'));
    expect(check()).toBe('0 ');
  } finally {
    await sweepCgroups(group);
  }
});

test('an ordinary user passes when the port is free', () => {
  expect(check(isRoot ? { uid: 65534 } : {}, ['0'])).toBe('0 ');
});
