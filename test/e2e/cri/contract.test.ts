import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import path from 'node:path';
import { isCriError } from '../../../pkg/cri/client/cri-error.ts';
import { engines, work, type Engine } from './engines.ts';
import { containerConfig, exited, podConfig, startPod, type Started } from './pods.ts';
import { openSpdy, openStream } from './streams.ts';
import { until } from '../../../pkg/base/testing/until.ts';

describe.each(engines)('%s', (name, start) => {
  let engine: Engine;
  const running: Started[] = [];
  const run = async (...args: Parameters<typeof startPod> extends [Engine, ...infer Rest] ? Rest : never) => {
    const started = await startPod(engine, ...args);
    running.push(started);
    return started;
  };
  /** Runs a script to its end, and returns what it printed. */
  const output = async (...args: Parameters<typeof run>): Promise<string> => {
    const { id, log } = await run(...args);
    const { exitCode } = await exited(engine, id);
    const text = logText(log);
    expect(`${exitCode} ${text}`).toBe(`0 ${text}`);
    return text;
  };
  const logText = (file: string): string =>
    readFileSync(file, 'utf8')
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => line.split(' ').slice(3).join(' '))
      .join('\n');

  beforeAll(async () => {
    engine = await start();
  });
  afterEach(async () => {
    for (const { sandbox } of running.splice(0)) {
      await engine.cri.stopPodSandbox(sandbox);
      await engine.cri.removePodSandbox(sandbox);
    }
  });
  afterAll(async () => {
    await engine?.stop();
  });

  test('reports its name, and is ready as soon as a network is configured', async () => {
    const { cri } = engine;
    expect(await cri.version()).toEqual({ runtimeName: name, runtimeVersion: expect.stringMatching(/^\d+\.\d+/) });
    const ready = async (): Promise<readonly (readonly [string, boolean])[]> =>
      // containerd 1.7 adds a condition of its own.
      (await cri.status()).conditions
        .filter(({ type }) => type.endsWith('Ready'))
        .map(({ type, status }) => [type, status]);
    expect(await ready()).toEqual([
      ['RuntimeReady', true],
      ['NetworkReady', true],
    ]);
    const file = '/etc/cni/net.d/10-pods.conflist';
    renameSync(file, `${file}.off`);
    const [, network] = await until('the network is gone', async () => {
      const { conditions } = await cri.status();
      return conditions[1]?.status === false && conditions;
    });
    expect(network?.message).toContain('cni plugin not initialized');
    renameSync(`${file}.off`, file);
    await until('the network is back', async () => (await cri.status()).conditions[1]?.status);
  });

  test('images have full names, and are found by name, short name and id', async () => {
    const { cri } = engine;
    const image = await cri.imageStatus('docker.io/library/busybox:1.35');
    expect(image).toMatchObject({
      id: expect.stringMatching(/^sha256:[0-9a-f]{64}$/),
      tags: expect.arrayContaining(['docker.io/library/busybox:1.35']),
    });
    expect((await cri.imageStatus(image?.id ?? ''))?.id).toBe(image?.id);
    expect((await cri.imageStatus('busybox:1.35'))?.id).toBe(image?.id);
    expect(await cri.imageStatus('docker.io/library/absent:1')).toBeUndefined();
    expect((await cri.listImages()).map(({ id }) => id)).toContain(image?.id);
    const [filesystem] = await until('the size is known', async () => {
      const found = await cri.imageFilesystems();
      return (found[0]?.usedBytes ?? 0) > 0 && found;
    });
    expect(filesystem?.mountpoint).toMatch(/^\//);
  });

  test('a sandbox has an address, a host name and DNS settings; stopping and removing it are idempotent', async () => {
    const { cri } = engine;
    const pod = podConfig();
    const { sandbox, log, id } = await run(
      containerConfig('hostname; cat /etc/resolv.conf; ip -o -4 addr show eth0; sleep 600'),
      pod,
    );
    const status = await cri.podSandboxStatus(sandbox);
    expect(status).toMatchObject({
      metadata: pod.metadata,
      labels: pod.labels,
      annotations: pod.annotations,
      state: 'SANDBOX_READY',
      ips: [expect.stringMatching(/^172\.16\.9\.\d+$/)],
      hostNetwork: false,
    });
    expect(Math.abs(status.createdAtNs / 1e6 - Date.now())).toBeLessThan(60_000);
    expect((await cri.listPodSandboxes({ app: pod.metadata.name })).map((row) => row.id)).toEqual([sandbox]);
    await until('the container has printed', () => Promise.resolve(logText(log).includes(status.ips[0] ?? '?')));
    expect(logText(log)).toContain(pod.hostname);
    expect(logText(log)).toContain('nameserver 10.96.0.10');
    expect(logText(log)).toMatch(/search default\.svc\.cluster\.local\n/);
    expect(logText(log)).toContain('options ndots:5');

    await cri.stopPodSandbox(sandbox);
    expect((await cri.podSandboxStatus(sandbox)).state).toBe('SANDBOX_NOTREADY');
    expect((await cri.containerStatus(id)).state).toBe('CONTAINER_EXITED');
    await cri.stopPodSandbox(sandbox);
    await cri.removePodSandbox(sandbox);
    await cri.removePodSandbox(sandbox);
    expect(await cri.listPodSandboxes({ app: pod.metadata.name })).toEqual([]);
    expect(await cri.listContainers({ 'io.kubernetes.container.name': 'app' })).toEqual([]);
    await expect(cri.podSandboxStatus(sandbox)).rejects.toMatchObject({ code: 'notFound' });
  });

  test('a container goes from created to running to exited, with its code, times, log and labels', async () => {
    const { cri } = engine;
    const pod = podConfig();
    const sandbox = await cri.runPodSandbox(pod);
    const config = containerConfig('echo out; echo err >&2; printf "%s" "$WORD"; exit 3', {
      envs: [{ key: 'WORD', value: 'a=b "c"' }],
      annotations: { hash: '1' },
    });
    const id = await cri.createContainer(sandbox, config, pod);
    running.push({ sandbox, id, pod, log: '' });
    expect(await cri.containerStatus(id)).toMatchObject({ state: 'CONTAINER_CREATED', startedAtNs: 0 });
    await cri.startContainer(id);
    const status = await exited(engine, id);
    expect(status).toMatchObject({
      name: 'app',
      attempt: 0,
      exitCode: 3,
      reason: 'Error',
      labels: config.labels,
      annotations: config.annotations,
      image: 'docker.io/library/busybox:1.35',
      logPath: path.join(pod.log_directory, config.log_path),
    });
    // containerd records the start time after the process runs, so a short process may have exited by then.
    expect(status.finishedAtNs).toBeGreaterThanOrEqual(status.createdAtNs);
    expect(status.startedAtNs).toBeGreaterThanOrEqual(status.createdAtNs);
    const lines = readFileSync(status.logPath, 'utf8')
      .trimEnd()
      .split('\n')
      .sort((a, b) => (a < b ? -1 : 1));
    const stamp = String.raw`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d+Z`;
    expect(lines).toEqual(
      expect.arrayContaining([
        expect.stringMatching(new RegExp(`${stamp} stdout F out$`)),
        expect.stringMatching(new RegExp(`${stamp} stderr F err$`)),
        expect.stringMatching(new RegExp(`${stamp} stdout [FP] a=b "c"$`)),
      ]),
    );
    expect((await cri.listContainers(config.labels)).map((row) => [row.id, row.sandboxId, row.state])).toEqual([
      [id, sandbox, 'CONTAINER_EXITED'],
    ]);
    await cri.removeContainer(id);
    await cri.removeContainer(id);
    await expect(cri.containerStatus(id)).rejects.toMatchObject({ code: 'notFound' });
  });

  test('the command replaces that of the image, arguments alone do not', async () => {
    const whole = containerConfig('', { command: ['echo'], args: ['one', 'two words'], working_dir: '/tmp' });
    expect(await output(whole)).toBe('one two words');
    expect(await output({ ...containerConfig('pwd'), working_dir: '/tmp' })).toBe('/tmp');
    // busybox has the command "sh" and no entry point: arguments replace it.
    expect(await output(containerConfig('', { command: [], args: ['echo', 'args'] }))).toBe('args');
  });

  test('a missing executable fails the start with a reason', async () => {
    const { cri } = engine;
    const pod = podConfig();
    const sandbox = await cri.runPodSandbox(pod);
    const id = await cri.createContainer(sandbox, containerConfig('', { command: ['/absent'] }), pod);
    running.push({ sandbox, id, pod, log: '' });
    await expect(cri.startContainer(id)).rejects.toThrow(/\/absent/);
    expect(await cri.containerStatus(id)).toMatchObject({ state: 'CONTAINER_EXITED', reason: 'StartError' });
    expect((await cri.listContainers()).find((row) => row.id === id)?.state).toBe('CONTAINER_EXITED');
  });

  test('user, groups, capabilities, privileges, read-only files and masked paths are applied', async () => {
    const base = containerConfig('');
    const pod = podConfig();
    const sandbox = await engine.cri.runPodSandbox(pod);
    running.push({ sandbox, id: '', pod, log: '' });
    let count = 0;
    /** Runs a script in a container of its own, all in one pod. */
    const secure = async (script: string, context: object): Promise<string> => {
      const name = `c${++count}`;
      const config = containerConfig(script, {
        metadata: { name, attempt: 0 },
        log_path: `${name}/0.log`,
        linux: { ...base.linux, security_context: { ...base.linux.security_context, ...context } },
      });
      const id = await engine.cri.createContainer(sandbox, config, pod);
      await engine.cri.startContainer(id);
      return logText((await exited(engine, id)).logPath);
    };
    const user = { run_as_user: { value: 1000 }, run_as_group: { value: 3000 }, supplemental_groups: [4000] };
    expect(await secure('id -u; id -g; id -G', user)).toMatch(/^1000\n3000\n(3000 )?4000$/);
    expect(await secure('touch /x 2>/dev/null || echo read-only', { readonly_rootfs: true })).toBe('read-only');
    expect(await secure('grep NoNewPrivs /proc/self/status', { no_new_privs: true })).toMatch(/1$/);
    const none = { capabilities: { drop_capabilities: ['ALL'], add_capabilities: ['NET_BIND_SERVICE'] } };
    expect(await secure('grep CapEff /proc/self/status', none)).toMatch(/0000000000000400$/);
    expect(await secure('wc -c < /proc/version', { masked_paths: ['/proc/version'] })).toBe('0');
    expect(await secure('grep Seccomp: /proc/self/status', { seccomp: { profile_type: 'Unconfined' } })).toMatch(/0$/);
    expect(await secure('grep Seccomp: /proc/self/status', {})).toMatch(/2$/);
    const profile = path.join(work, 'seccomp.json');
    const rule = { names: ['mkdir', 'mkdirat'], action: 'SCMP_ACT_ERRNO' };
    writeFileSync(profile, JSON.stringify({ defaultAction: 'SCMP_ACT_ALLOW', syscalls: [rule] }));
    const local = { seccomp: { profile_type: 'Localhost', localhost_ref: profile } };
    expect(await secure('mkdir /tmp/x 2>/dev/null || echo refused', local)).toBe('refused');
  });

  test('a privileged container can modify the node', async () => {
    const pod = podConfig();
    const context = { ...pod.linux.security_context, privileged: true };
    const base = containerConfig('');
    const config = containerConfig(
      'mount -t tmpfs none /tmp && echo 1 > /proc/sys/net/ipv4/ip_forward && ls /dev/fuse /dev/kmsg',
      {
        linux: {
          ...base.linux,
          security_context: { namespace_options: context.namespace_options ?? {}, privileged: true },
        },
      },
    );
    expect(await output(config, { ...pod, linux: { ...pod.linux, security_context: context } })).toContain('/dev/kmsg');
  });

  test('mounts are read-only or writable, and a missing directory is created', async () => {
    const folder = path.join(work, `mounts-${name}`);
    mkdirSync(folder);
    writeFileSync(path.join(folder, 'in'), 'content');
    const config = containerConfig(
      'cat /ro/in; echo; touch /ro/x 2>/dev/null || echo refused; echo new > /rw/out; ls /made',
      {
        mounts: [
          { container_path: '/ro', host_path: folder, readonly: true },
          { container_path: '/rw', host_path: folder },
          { container_path: '/made', host_path: path.join(folder, 'made') },
        ],
      },
    );
    expect(await output(config)).toBe('content\nrefused');
    expect(readFileSync(path.join(folder, 'out'), 'utf8')).toBe('new\n');
    expect(existsSync(path.join(folder, 'made'))).toBe(true);
  });

  test("a pod's containers share its address, /dev/shm, sysctls and, on request, its PID namespace", async () => {
    const { cri } = engine;
    const namespaces = { network: 'POD', pid: 'POD', ipc: 'POD' } as const;
    const pod = podConfig();
    const linux = {
      ...pod.linux,
      sysctls: { 'net.ipv4.ip_unprivileged_port_start': '70' },
      security_context: { namespace_options: namespaces },
    };
    const base = containerConfig('');
    const shared = { linux: { ...base.linux, security_context: { namespace_options: namespaces } } };
    const first = await run(containerConfig('echo shared > /dev/shm/file; sleep 600', shared), { ...pod, linux });
    const script = 'cat /dev/shm/file /proc/sys/net/ipv4/ip_unprivileged_port_start; ps | grep -c "[s]leep 600"';
    const second = await cri.createContainer(
      first.sandbox,
      containerConfig(script, { ...shared, metadata: { name: 'second', attempt: 0 }, log_path: 'second/0.log' }),
      first.pod,
    );
    await cri.startContainer(second);
    const { logPath } = await exited(engine, second);
    expect(logText(logPath)).toBe('shared\n70\n1');
  });

  test('a hostNetwork pod has no address of its own', async () => {
    const pod = podConfig({ hostname: '' });
    const namespaces = { network: 'NODE', pid: 'CONTAINER', ipc: 'POD' } as const;
    const linux = { ...pod.linux, security_context: { namespace_options: namespaces } };
    const config = containerConfig('hostname; ip -o -4 addr show eth0; sleep 600');
    const { sandbox, log } = await run(
      { ...config, linux: { ...config.linux, security_context: { namespace_options: namespaces } } },
      { ...pod, linux },
    );
    expect(await engine.cri.podSandboxStatus(sandbox)).toMatchObject({
      hostNetwork: true,
      state: 'SANDBOX_READY',
      ips: [],
    });
    await until('it has printed', () => Promise.resolve(existsSync(log) && logText(log).includes('192.168.1.50')));
    expect(logText(log)).toMatch(/^cri\n/);
  });

  test('a host port is forwarded to the pod', async () => {
    const port = { protocol: 'TCP', container_port: 80, host_port: 8099, host_ip: '' } as const;
    const config = containerConfig('', { image: { image: 'docker.io/library/nginx:1.22.1' }, command: [] });
    await run(config, podConfig({ port_mappings: [port] }));
    await until('nginx responds', async () => (await fetch('http://192.168.1.50:8099/').catch(() => undefined))?.ok);
  });

  test('execSync returns both outputs and the exit code, and kills the command after its timeout', async () => {
    const { cri } = engine;
    const { id } = await run(containerConfig('sleep 600'));
    const result = await cri.execSync(id, ['sh', '-c', 'echo out; echo err >&2; exit 7'], 10);
    expect([result.stdout.toString(), result.stderr.toString(), result.exitCode]).toEqual(['out\n', 'err\n', 7]);
    const slow = cri.execSync(id, ['sleep', '300'], 1);
    await expect(slow).rejects.toMatchObject({ code: 'deadline' });
    const processes = (): Promise<string> => cri.execSync(id, ['ps'], 10).then(({ stdout }) => stdout.toString());
    await until('the command is gone', async () => !(await processes()).includes('sleep 300'));
    await cri.stopContainer(id, 0);
    await expect(cri.execSync(id, ['true'], 10)).rejects.toThrow();
  });

  test('exec carries input, both outputs and the exit code', async () => {
    const { cri } = engine;
    const { id } = await run(containerConfig('sleep 600'));
    const url = await cri.exec(id, ['sh', '-c', 'cat; echo err >&2; exit 5'], {
      stdin: true,
      stdout: true,
      stderr: true,
      tty: false,
    });
    const client = await openSpdy(url, 'v4.channel.k8s.io');
    const [error, stdin, stdout, stderr] = ['error', 'stdin', 'stdout', 'stderr'].map((streamtype) =>
      openStream(client, { streamtype }),
    );
    const text = 'x'.repeat(200_000);
    stdin?.stream.write(Buffer.from(text));
    stdin?.stream.end();
    expect(await stdout?.ended).toBe(text);
    expect(await stderr?.ended).toBe('err\n');
    expect(JSON.parse((await error?.ended) ?? '')).toMatchObject({
      status: 'Failure',
      reason: 'NonZeroExitCode',
      details: { causes: [{ reason: 'ExitCode', message: '5' }] },
    });
    client.close();
    await expect(openSpdy(url, 'v4.channel.k8s.io')).rejects.toThrow('refused with 404');
  });

  test('a terminal has its size, and attach reaches the first process', async () => {
    const { cri } = engine;
    const { id } = await run(
      containerConfig('while read -r line; do echo "got $line"; done', { stdin: true, tty: true }),
    );
    const streams = { stdin: true, stdout: true, stderr: false, tty: true };
    const command = await openSpdy(await cri.exec(id, ['sh'], streams), 'v4.channel.k8s.io');
    const [error, stdin, stdout, resize] = ['error', 'stdin', 'stdout', 'resize'].map((streamtype) =>
      openStream(command, { streamtype }),
    );
    resize?.stream.write(Buffer.from('{"Width":123,"Height":45}'));
    await until('the size arrives', () => {
      stdin?.stream.write(Buffer.from('stty size\n'));
      return Promise.resolve(stdout?.text().includes('45 123'));
    });
    stdin?.stream.write(Buffer.from('exit\n'));
    expect(JSON.parse((await error?.ended) ?? '')).toMatchObject({ status: 'Success' });
    command.close();

    const attached = await openSpdy(await cri.attach(id, streams), 'v4.channel.k8s.io');
    const [, input, lines] = ['error', 'stdin', 'stdout', 'resize'].map((streamtype) =>
      openStream(attached, { streamtype }),
    );
    input?.stream.write(Buffer.from('hello\n'));
    await until('it responds', () => Promise.resolve(lines?.text().includes('got hello')));
    attached.close();
  });

  test('port-forward reaches a port on the loopback interface of the pod, and names one that is closed', async () => {
    const { cri } = engine;
    const { sandbox, id } = await run(containerConfig('nc -l -p 8080 -e cat'));
    // Port 8080 is 1F90 in hexadecimal. The listener accepts only one connection, so it cannot be probed.
    const isListening = ['grep', '-q', ':1F90 ', '/proc/net/tcp', '/proc/net/tcp6'];
    await until('it listens', () => cri.execSync(id, isListening, 10).then(({ exitCode }) => exitCode === 0));
    const client = await openSpdy(await cri.portForward(sandbox, [8080]), 'portforward.k8s.io');
    const forward = (port: number, requestid: string) => {
      const [error, data] = ['error', 'data'].map((streamtype) =>
        openStream(client, { streamtype, port: String(port), requestid }),
      );
      return { error, data };
    };
    const closed = forward(8081, '0');
    expect(await closed.error?.ended).toMatch(/8081.*refused/);
    const { error, data } = forward(8080, '1');
    data?.stream.write(Buffer.from('echo'));
    await until('it echoes', () => Promise.resolve(data?.text() === 'echo'));
    data?.stream.end();
    expect([await data?.ended, await error?.ended]).toEqual(['echo', '']);
    client.close();
  });

  test('a renamed log continues in a new file without losing a line', async () => {
    const { cri } = engine;
    const { id, log } = await run(
      containerConfig('i=0; while [ $i -lt 2000 ]; do i=$((i+1)); echo $i; done; sleep 1; echo last'),
    );
    await until('it has printed', () => Promise.resolve(existsSync(log) && logText(log).includes('10')));
    renameSync(log, `${log}.20260101-000000`);
    await cri.reopenContainerLog(id);
    await exited(engine, id);
    const lines = `${logText(`${log}.20260101-000000`)}\n${logText(log)}`.split('\n').filter((line) => line !== '');
    expect(lines).toEqual([...Array.from({ length: 2000 }, (_, i) => String(i + 1)), 'last']);
  });

  test('long lines are split into partial entries that join to the original', async () => {
    const { id, log } = await run(containerConfig('head -c 40000 /dev/zero | tr "\\0" x; echo; echo end'));
    await exited(engine, id);
    const rows = readFileSync(log, 'utf8')
      .trimEnd()
      .split('\n')
      .map((line) => line.split(' '));
    expect(rows.slice(0, -1).every(([, , tag], i) => tag === (i < rows.length - 2 ? 'P' : 'F'))).toBe(true);
    expect(
      rows
        .map((row) => row[3])
        .join('|')
        .replace(/x\|x/g, 'xx'),
    ).toBe(`${'x'.repeat(40_000)}|end`);
  });

  test('limits are enforced and can be updated, and exceeding the memory limit kills the container', async () => {
    const { cri } = engine;
    const base = containerConfig('');
    const resources = { cpu_period: 100_000, cpu_quota: 50_000, cpu_shares: 512, memory_limit_in_bytes: 64 << 20 };
    const { id } = await run(containerConfig('sleep 600', { linux: { ...base.linux, resources } }));
    expect((await cri.containerStatus(id)).resources ?? resources).toMatchObject(resources);
    await cri.updateContainerResources(id, { cpu_quota: 80_000, memory_limit_in_bytes: 96 << 20 });
    const limits = (
      await cri.execSync(
        id,
        [
          'sh',
          '-c',
          'cat /sys/fs/cgroup/cpu/cpu.cfs_quota_us /sys/fs/cgroup/memory/memory.limit_in_bytes 2>/dev/null || cat /sys/fs/cgroup/cpu.max /sys/fs/cgroup/memory.max',
        ],
        10,
      )
    ).stdout;
    expect(limits.toString()).toMatch(new RegExp(`^80000.*\\n${96 << 20}`));
    const [stats] = await until('there are stats', async () => {
      const found = await cri.listContainerStats({ 'io.kubernetes.container.name': 'app' });
      return (found[0]?.workingSetBytes ?? 0) > 0 && found;
    });
    expect(stats).toMatchObject({ containerId: id, name: 'app', cpuNs: expect.any(Number) });
    const killed = await run(
      containerConfig('x=$(head -c 200000000 /dev/zero | tr "\\0" x); echo never', {
        linux: { ...base.linux, resources: { memory_limit_in_bytes: 32 << 20 } },
      }),
    );
    expect(await exited(engine, killed.id)).toMatchObject({ exitCode: 137, reason: 'OOMKilled' });
  });

  test('stopping sends the signal, waits, and then kills', async () => {
    const { cri } = engine;
    const polite = await run(containerConfig('trap "echo bye; exit 0" TERM; while :; do sleep 0.1; done'));
    await until('the trap is set', () => cri.execSync(polite.id, ['true'], 10).then(() => true));
    await cri.stopContainer(polite.id, 30);
    expect(await cri.containerStatus(polite.id)).toMatchObject({ state: 'CONTAINER_EXITED', exitCode: 0 });
    expect(logText(polite.log)).toBe('bye');
    const deaf = await run(containerConfig('trap "" TERM; while :; do sleep 0.1; done'));
    const began = Date.now();
    await cri.stopContainer(deaf.id, 1);
    expect(Date.now() - began).toBeLessThan(20_000);
    expect(await cri.containerStatus(deaf.id)).toMatchObject({ state: 'CONTAINER_EXITED', exitCode: 137 });
    await cri.stopContainer(deaf.id, 1);
  });

  test('containers survive a kill of every runtime process', async () => {
    const { id, sandbox, log } = await run(containerConfig('i=0; while :; do i=$((i+1)); echo $i; sleep 0.05; done'));
    await until('it prints', () => Promise.resolve(existsSync(log) && logText(log).includes('5')));
    const before = await engine.cri.podSandboxStatus(sandbox);
    for (const daemon of [...engine.daemons].reverse()) {
      await daemon.stop('SIGKILL');
      daemon.start();
      await until('the runtime responds again', () =>
        engine.cri.containerStatus(id).then(
          ({ state }) => state === 'CONTAINER_RUNNING',
          (err: unknown) => {
            expect(isCriError(err, 'notFound')).toBe(false);
            return false;
          },
        ),
      );
      const count = logText(log).split('\n').length;
      await until('the log goes on', () => Promise.resolve(logText(log).split('\n').length > count + 10));
      expect(await engine.cri.podSandboxStatus(sandbox)).toEqual(before);
    }
    await engine.cri.stopContainer(id, 0);
    const lines = logText(log).split('\n');
    expect(lines).toEqual(lines.map((_, i) => String(i + 1)));
  });

  test('the socket rejects unknown methods', async () => {
    const socket = connect(name === 'docker' ? '/run/cri-dockerd.sock' : '/run/containerd/containerd.sock');
    socket.write('GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n');
    await new Promise((resolve) => {
      socket
        .on('close', resolve)
        .on('error', () => undefined)
        .resume();
    });
    expect((await engine.cri.version()).runtimeName).toBe(name);
  });
});
