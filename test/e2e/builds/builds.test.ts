// `coxswain image build`, for each kind of user. test/e2e/registries has the tests with other registries.
import { chmodSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { BuildCache, cacheParts } from '../../../pkg/cluster/builder/build-cache.ts';
import type { CommandResult } from '../../../pkg/cluster/model/contracts/node.ts';
import { allPids, readValue } from '../../../pkg/cluster/host/proc.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { withoutStepPrefixes } from '../../support/buildkit.ts';
import { eventually } from '../cluster/cluster.ts';
import { Developer } from './developer.ts';

jest.setTimeout(600_000);

const webDockerfile = `# syntax=docker/dockerfile:1
ARG BUILDPLATFORM=linux/amd64
FROM --platform=$BUILDPLATFORM busybox AS tools
RUN --mount=type=cache,target=/cache <<EOF
echo "the tools are built" | tr a-z A-Z
mkdir -m 700 /cache/private /private && touch /cache/private/file /private/file
chown -R 1234:1234 /cache/private /private
EOF

FROM busybox
SHELL ["/bin/sh", "-ec"]
COPY --from=tools /private /private
COPY --link --chown=1234:1234 --chmod=750 index.html /www/
USER 1234
HEALTHCHECK CMD true
CMD ["httpd", "-f", "-p", "8080", "-h", "/www"]
`;

describe.each([
  { who: 'a user with subordinate IDs', traits: 'user subordinate-ids', flags: ['--workers=1'], downloads: true },
  {
    who: 'a user with one ID, on WSL',
    traits: 'user noatime',
    flags: ['--quick', '--substitute-root'],
    downloads: false,
  },
  { who: 'root', traits: 'noatime', flags: ['--quick'], downloads: false },
])('$who', ({ who, traits, flags, downloads }) => {
  let developer: Developer;
  let cache: BuildCache;
  const kubectl = (...args: readonly string[]): Promise<string> => developer.coxswain('kubectl', ...args);
  const clusterImages = (): Promise<string> => developer.coxswain('shell', 'm-k8s', '--', 'crictl', 'images');
  const buildText = (Dockerfile: string, ...args: readonly string[]): Promise<string> =>
    developer.build('-t', 'scratchpad', ...args, developer.project({ Dockerfile }));

  beforeAll(async () => {
    developer = new Developer(traits);
    cache = new BuildCache(developer.stateDirectory);
    await developer.createCluster(flags, downloads);
  });
  afterAll(() => developer.remove());

  test('an edited file reaches a Deployment, and unchanged steps do not run again', async () => {
    const project = developer.project({ Dockerfile: webDockerfile, 'index.html': 'first', '.dockerignore': '*.log' });
    const responds = (text: string): Promise<string> => {
      const get = (): Promise<string> =>
        kubectl('exec', 'deployment/web', '--', 'wget', '-qO-', 'http://127.0.0.1:8080').catch(String);
      return eventually(`the pod responds with "${text}"`, get, (body) => body === text);
    };
    expect(await developer.build('-t', 'web:dev', project)).toContain('THE TOOLS ARE BUILT');
    await kubectl('create', 'deployment', 'web', '--image=web:dev');
    await kubectl('rollout', 'status', 'deployment/web');
    await responds('first');

    developer.project({ 'index.html': 'second' }, project);
    expect(await developer.build('-t', 'web:dev', project)).not.toContain('THE TOOLS ARE BUILT');
    await kubectl('rollout', 'restart', 'deployment/web');
    await kubectl('rollout', 'status', 'deployment/web');
    await responds('second');
    const owner = traits.includes('user') && !traits.includes('subordinate') ? 0 : 1234;
    const stat = await kubectl('exec', 'deployment/web', '--', 'stat', '-c', '%u %a', '/www/index.html');
    expect(stat).toBe(`${owner} 750\n`);
  });

  test('a step can mount a file of the context, and cannot change the context', async () => {
    const Dockerfile = `FROM busybox
RUN --mount=type=bind,source=lock,target=/lock tr a-z A-Z < /lock; ! echo changed > /lock
RUN --mount=type=bind,source=lock,target=/lock,rw --mount=target=/all,rw echo changed | tee /lock /all/lock /all/new; true`;
    const project = developer.project({ Dockerfile, lock: 'unchanged' });
    await mustRun('chown', ['-R', `--reference=${developer.home}`, project]);
    expect(await developer.build('-t', 'mounts', project)).toContain('UNCHANGED');
    expect(readdirSync(project)).toEqual(['Dockerfile', 'lock']);
    expect(readFileSync(`${project}/lock`, 'utf8')).toBe('unchanged');
  });

  test('a directory that no step uses need not be readable', async () => {
    const Dockerfile = 'FROM busybox\nCOPY file /\nRUN tr a-z A-Z < /file';
    const project = developer.project({ Dockerfile, '.dockerignore': '*.log', 'database/data': '' });
    chmodSync(`${project}/database`, 0o700);
    for (const file of ['one', 'another']) {
      expect(await developer.build('-t', 'app', developer.project({ file }, project))).toContain(file.toUpperCase());
    }
  });

  test.each(['SIGINT', 'SIGKILL'] as const)('%s leaves nothing running, and no image', async (signal) => {
    const seconds = String(100_000 + process.pid);
    const sleepers = (): readonly number[] =>
      allPids().filter((pid) => readValue(`/proc/${pid}/cmdline`) === `sleep\0${seconds}\0`);
    const project = developer.project({
      Dockerfile: `FROM busybox\nRUN sleep ${seconds} & sleep 1; echo waiting; wait`,
    });
    let pid = 0;
    let sleeping = 0;
    const onLine = (line: string): void => {
      pid ||= Number(line);
      if (withoutStepPrefixes(line) === 'waiting') {
        sleeping = sleepers().length;
        process.kill(pid, signal);
      }
    };
    const script = 'echo $$; exec coxswain image build -t interrupted "$0" 2>&1';
    const { code } = await developer.run(['sh', '-c', script, project], { onLine });
    expect(sleeping).toBe(1);
    expect(code).toBe(signal === 'SIGINT' ? 130 : 137);
    await eventually(
      'the step has ended',
      () => Promise.resolve(sleepers()),
      (pids) => pids.length === 0,
    );
    expect(await clusterImages()).not.toContain('interrupted');
    if (signal === 'SIGKILL') {
      await buildText('FROM busybox');
    }
    expect(readdirSync(cache.pathOf(cacheParts.builds))).toEqual([]);
  });

  if (who === 'root') {
    testDockerfiles();
  }

  function testDockerfiles(): void {
    test('the flags of docker build apply', async () => {
      const extra = developer.project({ file: 'from the other context\n' });
      const project = developer.project({ token: 'from the secret\n' });
      const dockerfile = `FROM base AS wanted
ARG GIVEN HOME UNSET=default
COPY --from=extra file /
RUN --mount=type=secret,id=token cat /file /run/secrets/token && echo "$GIVEN $HOME $UNSET" && grep -w db /etc/hosts
RUN env && ! ip link show eth0
FROM wanted
RUN false`;
      const command = [
        ...['coxswain', 'image', 'build', '-f', '-', '-t', 'one', '-t', 'example.test/team/two:2', '--target=wanted'],
        ...['--build-arg=GIVEN=a=b', '--build-arg=HOME', '--build-arg=UNSET', '--label=team=blue', '--load', '--rm'],
        ...[`--build-context=extra=${extra}`, '--build-context=base=docker-image://busybox', '--network=none'],
        ...[`--secret=id=token,src=${project}/token`, '--add-host=db=192.0.2.7', `--iidfile=${project}/id`, project],
      ];
      const { stdout, stderr } = await developer.run(command, { input: dockerfile });
      expect(withoutStepPrefixes(stderr)).toContain(
        `from the other context\nfrom the secret\na=b ${developer.home} default\n192.0.2.7\tdb\n`,
      );
      expect(stderr).not.toMatch(/_proxy/i);
      expect(stdout).toContain('docker.io/library/one:latest');
      const id = readFileSync(`${project}/id`, 'utf8');
      const image = await developer.coxswain('shell', 'm-k8s', '--', 'crictl', 'inspecti', 'example.test/team/two:2');
      expect(image).toContain(id);
      expect(image).toContain('"team": "blue"');
      const quiet = await developer.run([...command, '-q'], { input: dockerfile });
      expect(quiet).toEqual({ code: 0, stdout: `${id}\n`, stderr: '' });
      const uncached = await developer.run([...command, '--no-cache'], { input: dockerfile });
      expect(uncached.stderr).toContain('from the secret');
    });

    test('.dockerignore applies to COPY and to bind mounts', async () => {
      const project = developer.project({
        'app.Dockerfile': `FROM busybox
COPY . /copied
RUN --mount=target=/mounted echo $(find /copied /mounted -type f | sort)`,
        'app.Dockerfile.dockerignore': '*\n!**/*.go\n',
        '.dockerignore': 'cmd',
        '.containerignore': 'cmd',
        'cmd/app/main.go': '',
        'cmd/app/notes.txt': '',
      });
      const output = await developer.build('-t', 'scratchpad', '-f', `${project}/app.Dockerfile`, project);
      expect(output).toContain('\n/copied/cmd/app/main.go /mounted/cmd/app/main.go\n');
    });

    test('FROM finds the latest build of a tag, and not an image with a similar name', async () => {
      const child = 'FROM parent:1\nRUN cat /version';
      await buildText('FROM busybox\nRUN echo other > /version', '-t', 'localhost/parent:1');
      await buildText('FROM localhost/parent:1');
      await expect(buildText(child)).rejects.toThrow(/image parent:1 is not in this cluster/);
      for (const version of ['first', 'second']) {
        await buildText(`FROM busybox\nRUN echo ${version} > /version`, '-t', 'parent:1');
        expect(await buildText(child)).toContain(`\n${version}\n`);
      }
    });

    test("steps reach the cluster's Services, and nothing outside", async () => {
      await kubectl('expose', 'deployment/web', '--port=8080');
      const address = await kubectl('get', 'service', 'web', '-o', 'jsonpath={.spec.clusterIP}');
      const wait = `RUN until wget -qO- http://${address}:8080; do sleep 1; done`;
      const output = await buildText(`FROM busybox\n${wait}\nRUN --network=host ip route`);
      expect(output).toContain('second');
      expect(output).toContain('default via 192.168.213.1 ');
      await expect(buildText('FROM busybox\nADD https://example.test/file /')).rejects.toThrow(/cluster is offline/);
    });

    test('a failed build shows its output and its cause, even with -q, and leaves no image', async () => {
      const project = developer.project({ Dockerfile: 'FROM busybox\nRUN seq 7 8; exit 3' });
      const { code, stderr } = await developer.run(['coxswain', 'image', 'build', '-q', '-t', 'broken', project]);
      expect(code).toBe(1);
      expect(withoutStepPrefixes(stderr)).toContain('7\n8\n');
      expect(stderr).toContain(
        'failed: process "/bin/sh -c seq 7 8; exit 3" did not complete successfully: exit code: 3',
      );
      expect(await clusterImages()).not.toContain('broken');
    });

    test("a named context never includes the cluster's own files", async () => {
      const dockerfile = 'FROM busybox\nRUN --mount=from=all,target=/all echo "files: $(ls /all/default | wc -l)"';
      const flag = `--build-context=all=${path.dirname(developer.stateDirectory)}`;
      expect(await buildText(dockerfile, flag)).toContain('\nfiles: 0\n');
    });

    test('COPY --parents keeps the directories of its sources', async () => {
      const Dockerfile = `# syntax=docker/dockerfile:1-labs
FROM busybox AS stage
COPY . /src
RUN ln -s nowhere /dangling
FROM variables
ARG NAME=a PATTERN
COPY --parents apps/*/package.json optional* /o/wildcard/
COPY --parents --from=stage --exclude=**/*.md /src/apps/./a /o/pivot/
COPY --parents --from=stage /dangling /links/
COPY --parents ["apps/$NAME/*.md", "apps/./b é/package.json", "/o/variable/"]
COPY --parents --link --chown=7:7 apps/*/$INHERITED */*é/ /o/after/
COPY --parents --chmod=700 $PATTERN <<note /o/argument/
note
RUN test -L /links/dangling && cd /o && find * -type f | sort && stat -c 'owner %u' after/apps/a/* && stat -c 'mode %a' argument/a/*`;
      const files = { 'apps/a/package.json': '', 'apps/a/notes.md': '', 'apps/b é/package.json': '' };
      const project = developer.project({ Dockerfile, ...files });
      const build = (): Promise<string> =>
        developer.build('-t', 'parents', '--build-arg=PATTERN=apps/./**/*.md', project);
      await buildText('FROM busybox\nENV INHERITED=notes.md', '-t', 'variables');
      const output = await build();
      expect(output).toContain('--parents apps/*/notes.md */*é/ /o/after/');
      expect(output).toContain(`
after/apps/a/notes.md
after/apps/b é/package.json
argument/a/notes.md
argument/note
pivot/a/package.json
variable/apps/a/notes.md
variable/b é/package.json
wildcard/apps/a/package.json
wildcard/apps/b é/package.json
owner 7
mode 700
`);
      developer.project({ 'apps/c/unused.txt': '' }, project);
      expect(await build()).not.toContain('owner 7');
      developer.project({ 'apps/c/package.json': '' }, project);
      expect(await build()).toContain('\nwildcard/apps/c/package.json\n');
    });

    test.each([
      ['COPY --parents Dockerfile a/missing /', /a\/missing.*(no such file|not found)/],
      ['COPY --parents --from=0 /link/sh /', /link\/sh.*(no such file|not found)/],
      ['RUN exit 3', /exit code: 3/],
      ['CPOY a b', /unknown instruction: CPOY/],
    ])('after COPY --parents, %j fails with its line', async (instruction, cause) => {
      const Dockerfile = `# syntax=docker/dockerfile:1\nFROM busybox\nRUN ln -s bin link\nFROM busybox\nCOPY --parents Dockerfile /\n${instruction}`;
      const { stderr } = await developer.run([
        'coxswain',
        'image',
        'build',
        '-t',
        'a',
        developer.project({ Dockerfile }),
      ]);
      expect(stderr).toMatch(cause);
      expect(stderr).toContain('Dockerfile:6\n');
    });

    test('the next build replaces an engine whose service was killed', async () => {
      const isService = (pid: number): boolean =>
        readValue(`/proc/${pid}/cmdline`).includes(`build-engine\0--state-dir=${developer.stateDirectory}\0`);
      const services = allPids().filter(isService);
      expect(services).toHaveLength(1);
      services.forEach((pid) => process.kill(pid, 'SIGKILL'));
      expect(await buildText('FROM busybox\nRUN echo again | tr a-z A-Z')).toContain('AGAIN');
    });

    test('two builds run at the same time', async () => {
      // Each step ends only after it has seen the other.
      const meet = (own: string, other: string): Promise<string> => {
        const step = `touch /meet/${own}; until [ -e /meet/${other} ]; do sleep 0.1; done`;
        return buildText(`FROM busybox\nRUN --mount=type=cache,target=/meet ${step}`, '-t', own);
      };
      await Promise.all([meet('left', 'right'), meet('right', 'left')]);
      expect(await clusterImages()).toMatch(/library\/left[^]*library\/right|library\/right[^]*library\/left/);
    });
  }

  test('the cache drops the least recently used steps, and all of them if its limit is 0', async () => {
    const buildWithin = async (size: string, name: string): Promise<CommandResult> => {
      const Dockerfile = `FROM busybox\nRUN head -c 6000000 /dev/urandom > /${name}.large && echo has-run | tr a-z A-Z`;
      const command = ['coxswain', 'image', 'build', '-t', name, developer.project({ Dockerfile })];
      const result = await developer.run(['env', `COXSWAIN_BUILD_CACHE_SIZE=${size}`, ...command]);
      expect(result.stderr).not.toContain('Warning');
      expect(result.code).toBe(0);
      return result;
    };
    const cachedFiles = async (): Promise<readonly string[]> => {
      const names = await mustRun('find', [developer.buildStores, '-name', '*.large', '-printf', '%f\\n']);
      return names.split('\n').filter(Boolean).sort();
    };
    await buildWithin('0', 'first');
    expect(await cachedFiles()).toEqual([]);
    // A step counts twice, for its files and for its layer.
    for (const name of ['old', 'middle', 'new']) {
      await buildWithin('32M', name);
    }
    expect(await cachedFiles()).toEqual(['middle.large', 'new.large']);
    expect((await buildWithin('32M', 'middle')).stderr).not.toContain('HAS-RUN');
  });

  test('stop ends a build, and prune removes the cache, whoever owns its files', async () => {
    const project = developer.project({ Dockerfile: webDockerfile, 'index.html': 'last' });
    await developer.build('-t', 'web:dev', project);
    const endless = developer.project({ Dockerfile: 'FROM busybox\nRUN echo waiting; sleep 1000' });
    let stopping: Promise<string> | undefined;
    const onLine = (line: string): void => {
      stopping ??= withoutStepPrefixes(line) === 'waiting' ? developer.coxswain('stop', '--force') : undefined;
    };
    const { stdout } = await developer.run(['sh', '-c', 'coxswain image build -t a "$0" 2>&1', endless], { onLine });
    await stopping;
    expect(stdout).toContain('failed: the cluster stopped during the build');
    await expect(developer.build('-t', 'web:dev', project)).rejects.toThrow(/the cluster is not running/);
    if (downloads) {
      expect(await developer.coxswain('prune')).toContain('Removed the build cache');
      expect(existsSync(developer.buildStores)).toBe(false);
      expect(cache.entries(cacheParts.programs)).toEqual([]);
    }
    await developer.coxswain('delete');
    expect(existsSync(developer.stateDirectory)).toBe(false);
  });
});
